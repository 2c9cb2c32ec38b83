namespace Slotwise.Simulation.Laws;

/// <summary>All laws.</summary>
public static class LawBook
{
    /// <summary>A set of them for one run, as they remember what they saw.</summary>
    public static IReadOnlyList<Law> Open() =>
    [
        new CopiesKillNoServer(),
        new MovesWaitForReplicas(),
        new KeysSurvive(),
        new SlotsStayOwned(),
        new OwnersAreRemembered(),
        new NeededVolumesStay(),
        new CopiesStay(),
        new CopiesWaitForEachOther(),
        new LastCopyWaits(),
        new MastersAreNotStopped(),
        new OneStopAtATime(),
        new TemplatesTakeTurns(),
        new DeadBeforeReplaced(),
        new FenceHolds(),
        new BestCandidate(),
        new DataComeFromAMaster(),
        new ClustersStayApart(),
        new HonestReady(),
        new ReadyMeansComplete(),
        new WantedShardsStay(),
        new EveryWorld(),
        new SecretsStaySecret(),
        new ClosedUntilProtected(),
        new FailoversKeepApart(),
        new VotersKnowTheCandidate(),
        new OneWriter(),
        new TargetsServe(),
        new TargetsReadTheKeys(),
        new NewShardsAreReachable(),
        new ValuesProveThemselves(),
        new BackupsAreThere(),
        new JobsAreLeftAlone(),
        new NoHalfRestore(),
        new RestoredKeysAreRight(),
        new OneWritableSide(),
        new ModuleKeysLoad(),
        new EndsWell(),
    ];
}
