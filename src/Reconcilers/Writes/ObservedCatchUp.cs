using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Writes;

/// <summary>What one pass sees of a standby and its <see cref="CatchUp"/>.</summary>
sealed class ObservedCatchUp(ClusterView view, WriteRecord record, bool isReportFresh)
{
    readonly ClusterObservation _seen = view.Observation;
    readonly FollowReport? _report = view.Observation.Follower.Report;

    /// <summary>The masters with slots that are known to lack a <see cref="HalfMark"/>.</summary>
    public IEnumerable<Member> Unmarked => Owners.Where(master => _seen.HalfMarked?.Contains(master.Id) == false);

    /// <summary>
    /// What the next stage waits for; null for nothing. A server that does not answer is not waited for, as a standby
    /// without one replica must go on following.
    /// </summary>
    public string? Obstacle => record.CatchUp?.Stage switch
    {
        CatchUpStage.Copying => "see the condition Following",
        CatchUpStage.Opening when _seen.HalfMarked is not [] || view.Members.Count == 0 => "removing the marks",
        CatchUpStage.Opening when view.Members.Any(MayTakeOverWithMark) => "waiting for a failover",

        // A promotion waits for no replica that has lost its link.
        CatchUpStage.Opening => FindLateReplica((info, master) =>
            (Follows || info.IsMasterLinkUp) && info.FunctionLibraries > master.FunctionLibraries),
        _ when !view.MastersAgree || _seen.HalfMarked is null => "not every slot has a master that answers",
        CatchUpStage.Preparing when !IsFollowerReady => "the follower cannot go on: see the condition Following",
        CatchUpStage.Preparing => ObservedRun.FindOldFile(view),
        _ when view.Members.FirstOrDefault(LetsClientsRead) is { } open => $"{open} has not closed its users yet",
        _ when Unmarked.FirstOrDefault() is { } master => $"{master} lacks the mark of the restore",
        _ => FindLateReplica((info, master) =>
            info.IsMasterLinkUp && info.FunctionLibraries < master.FunctionLibraries),
    };

    IEnumerable<Member> Owners => view.Masters.Where(master => !master.Server.Slots.IsEmpty);

    bool Follows => record.Stage == FollowStage.Following;

    bool IsFollowerReady => isReportFresh && _report!.CanCatchUp;

    public CatchUpFacts ReadFacts(bool isSpecInvalid) => new(_seen.At, _seen.Cluster.Metadata.Uid!)
    {
        IsSpecInvalid = isSpecInvalid,
        IsMarked = Follows && Owners.Any(master => _seen.HalfMarked?.Contains(master.Id) == true),
        ReportedAt = _report?.At,
        Request = _report?.CatchesUpSince,
        SyncedAt = _report?.SyncedAt,
        IsFollowerReady = IsFollowerReady,
        IsHeldUp = record.CatchUp is not null && Obstacle is not null,
    };

    /// <summary>Replicas are not asked for the mark, which is a second library beside its trace.</summary>
    bool MayTakeOverWithMark(Member replica) =>
        replica.Server is { Myself.MasterId: { } id, Info.FunctionLibraries: > 1 } && view.Find(id) is null;

    /// <summary>The mark comes before the restored keys and goes after them, so libraries show a lag.</summary>
    string? FindLateReplica(Func<RedisInfo, RedisInfo, bool> isLate) => (
        from replica in view.Members
        where replica.Server.Myself.MasterId is { } id && view.Find(id) is { } master
            && isLate(replica.Server.Info, master.Server.Info)
        select $"{replica} is behind its master; if that lasts, delete its pod").FirstOrDefault();

    /// <summary>Users that were made by hand cannot be closed. The condition ReadOnly names them.</summary>
    bool LetsClientsRead(Member member) => (member.Server.Users ?? ClientUsers.Open.Users).Any(user =>
        (user.Name == AclUser.Default || view.Spec.Users.Any(known => known.Name == user.Name))
        && !ClosedWrites.HidesKeys(user));
}
