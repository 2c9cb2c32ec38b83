using static Slotwise.Reconcilers.Objects.CatchUpStage;
using Trigger = Slotwise.Reconcilers.Following.Stages.CatchUpTrigger;

namespace Slotwise.Reconcilers.Following.Stages;

/// <summary>
/// The pure state machine of a catch-up, in which a standby blocks reads while it copies a restore from its source.
/// Each call advances the stored <see cref="WriteRecord"/> by one transition.
/// </summary>
/// <param name="Transitions">The transition table. A null stage means that no catch-up is running.</param>
public sealed record CatchUpMachine(IReadOnlyList<(CatchUpStage? From, Trigger On, CatchUpStage? To)> Transitions)
{
    public static CatchUpMachine Standard { get; } = new(
    [
        // Before a catch-up and while Preparing, clients can still read.
        (null, Trigger.Asked, Preparing),
        (null, Trigger.FoundMark, Closing),
        (Preparing, Trigger.Asked, Preparing),
        (Preparing, Trigger.FoundMark, Closing),
        (Preparing, Trigger.Done, Closing),
        (Preparing, Trigger.Arrived, null),
        (Preparing, Trigger.Withdrawn, null),

        // While Closing, Copying and Opening, clients cannot read.
        (Closing, Trigger.Asked, Closing),
        (Closing, Trigger.Done, Copying),
        (Closing, Trigger.Arrived, Opening),
        (Closing, Trigger.Withdrawn, Opening),
        (Copying, Trigger.Asked, Closing),
        (Copying, Trigger.Arrived, Opening),
        (Opening, Trigger.Asked, Closing),
        (Opening, Trigger.Done, null),
    ]);

    public WriteRecord Next(WriteRecord record, CatchUpFacts facts)
    {
        var follows = record.Stage == FollowStage.Following;
        var request = follows && !facts.IsSpecInvalid ? facts.Request : null;
        var next = FindTrigger(record.CatchUp, follows, request, facts) is { } trigger
            ? Apply(record.CatchUp, trigger, request, facts)
            : record.CatchUp;
        if (follows || next is not { MayBePartial: true })
        {
            return record with { CatchUp = next };
        }

        // The standby was promoted by force while it copied a restore. The remaining keys will never arrive, so record
        // that its data is only partly restored.
        var partialRestore = PartialRestore.Begin(facts.ClusterUid, facts.Now, keyOptions: "", undoBackup: null);
        return record with { CatchUp = null, PartialRestore = partialRestore with { HasBegun = true } };
    }

    static Trigger? FindTrigger(CatchUp? now, bool follows, DateTimeOffset? request, CatchUpFacts facts) => now switch
    {
        null or { Stage: Preparing } when follows && facts.HasRestoreMarker => Trigger.FoundMark,
        null => request is null ? null : Trigger.Asked,
        { Stage: Opening } when request is not null && facts.IsFollowerReady => Trigger.Asked,
        { Stage: Opening } => facts.IsStagePending ? null : Trigger.Done,
        _ when request is not null && request != now.Since => Trigger.Asked,
        { Stage: Closing, MayBePartial: false } when !facts.IsFollowerReady => Trigger.Withdrawn,
        _ when facts.Request is null && facts.SyncedAt > now.Since => Trigger.Arrived,
        { Stage: Copying } => null,
        { MayBePartial: false } when !follows || facts.IsSpecInvalid => Trigger.Withdrawn,
        _ => facts.IsStagePending ? null : Trigger.Done,
    };

    CatchUp? Apply(CatchUp? now, Trigger trigger, DateTimeOffset? request, CatchUpFacts facts)
    {
        var since = trigger is Trigger.Asked or Trigger.FoundMark
            ? request ?? facts.ReportedAt ?? facts.Now
            : now!.Since;
        return Transitions.Single(row => row.From == now?.Stage && row.On == trigger).To is { } stage
            ? new CatchUp(since, stage)
            {
                MayBePartial = stage != Opening
                    && (stage == Copying || trigger == Trigger.FoundMark || now?.MayBePartial == true),
            }
            : null;
    }
}
