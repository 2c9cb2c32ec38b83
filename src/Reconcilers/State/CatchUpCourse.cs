namespace Slotwise.Reconcilers.State;

/// <summary>Takes the <see cref="CatchUp"/> in a <see cref="WriteRecord"/> one stage further.</summary>
sealed class CatchUpCourse(ClusterView view, WriteRecord record)
{
    readonly ClusterObservation _seen = view.Observation;
    readonly FollowReport? _report = view.Observation.Follower.Report;

    /// <summary>The follower gets no orders then, so readers would be kept out for nothing.</summary>
    public bool IsSpecInvalid { get; init; }

    /// <summary>The masters with slots that are known to lack a <see cref="HalfMark"/>.</summary>
    public IEnumerable<Member> Unmarked => Owners.Where(master => _seen.HalfMarked?.Contains(master.Id) == false);

    /// <summary>
    /// Why the follower may not write yet; null if it may. A server that does not answer is not waited for, as a
    /// standby without one replica must go on following.
    /// </summary>
    public string? Obstacle =>
        !view.MastersAgree || _seen.HalfMarked is null ? "not every slot has a master that answers"
        : view.Members.FirstOrDefault(LetsClientsRead) is { } open ? $"{open} has not closed its users yet"
        : Unmarked.FirstOrDefault() is { } master ? $"{master} lacks the mark of the restore"
        : RestoreFacts.FindOldFile(view);

    IEnumerable<Member> Owners => view.Masters.Where(master => !master.Server.Slots.IsEmpty);

    bool Follows => record.Stage == FollowStage.Following;

    DateTimeOffset? Request => Follows && !IsSpecInvalid ? _report?.CatchesUpSince : null;

    /// <summary>A replica with more libraries than its master has yet to get the removal of the mark.</summary>
    bool AreMarksGone => _seen.HalfMarked is [] && view.Members.Count > 0 && !view.Members.Any(replica =>
        replica.Server is { Info.IsMasterLinkUp: true, Myself.MasterId: { } id }
        && replica.Server.Info.FunctionLibraries > view.Find(id)?.Server.Info.FunctionLibraries);

    public WriteRecord Advance() => record.CatchUp switch
    {
        var now when Request is { } since && (now?.Since != since || now.Stage == CatchUpStage.Opening) =>
            record with { CatchUp = new(since, CatchUpStage.Closing) },

        // A shard has come back from a file or a replica of the middle of a catch-up.
        null when Follows && Owners.Any(master => _seen.HalfMarked?.Contains(master.Id) == true) =>
            record with { CatchUp = new(_seen.At, CatchUpStage.Copying) },
        null => record,
        { Stage: CatchUpStage.Opening } => AreMarksGone ? record with { CatchUp = null } : record,
        var now when _report is { CatchesUpSince: null } && _report.SyncedAt >= now.Since =>
            Enter(CatchUpStage.Opening),
        { Stage: CatchUpStage.Closing } when !Follows || IsSpecInvalid => Enter(CatchUpStage.Opening),
        { Stage: CatchUpStage.Closing } when Obstacle is null => Enter(CatchUpStage.Copying),

        // After a forced promotion, nothing brings the rest.
        _ when !Follows => record with
        {
            CatchUp = null,
            Half = HalfRestore.Begin(_seen.Cluster, _seen.At, choice: "", undoBackup: null) with { HasBegun = true },
        },
        _ => record,
    };

    WriteRecord Enter(CatchUpStage stage) => record with { CatchUp = record.CatchUp! with { Stage = stage } };

    /// <summary>Users that were made by hand cannot be closed. The condition ReadOnly names them.</summary>
    bool LetsClientsRead(Member member) => (member.Server.Users ?? ClientUsers.Open.Users).Any(user =>
        (user.Name == AclUser.Default || view.Spec.Users.Any(known => known.Name == user.Name))
        && !ClosedWrites.HidesKeys(user));
}
