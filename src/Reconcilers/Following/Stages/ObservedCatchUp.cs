using Slotwise.Reconcilers.Restores.Stages;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Following.Stages;

/// <summary>What one reconcile observed of a standby that blocks reads to copy a restore from its source.</summary>
sealed class ObservedCatchUp(ClusterView view, WriteRecord record, bool isReportFresh)
{
    readonly ClusterObservation _seen = view.Observation;
    readonly FollowReport? _report = view.Observation.Follower.Report;

    /// <summary>The masters with slots known to lack the function library that marks an unfinished restore.</summary>
    public IEnumerable<Member> Unmarked => Owners.Where(master => _seen.PartlyRestored?.Contains(master.Id) == false);

    /// <summary>
    /// What keeps the catch-up (the copying of the source's restore) in its current stage; null if nothing.
    /// Unresponsive servers are not waited for, as a standby that has lost a replica must keep following its source.
    /// </summary>
    public string? Obstacle => record.CatchUp?.Stage switch
    {
        CatchUpStage.Copying => "see the condition Following",
        CatchUpStage.Opening when _seen.PartlyRestored is not [] || view.Members.Count == 0 =>
            "removing restore markers",
        CatchUpStage.Opening when view.Members.Any(MayTakeOverWithMarker) => "waiting for a failover",

        // Wait for replicas to drop the restore marker; on a promoted standby, only for those with a master link.
        CatchUpStage.Opening => FindLaggingReplica((info, master) =>
            (Follows || info.IsMasterLinkUp) && info.FunctionLibraries > master.FunctionLibraries),
        _ when !view.MastersAgree || _seen.PartlyRestored is null => "not every slot has a master that answers",
        CatchUpStage.Preparing when !IsFollowerReady => "the follower cannot go on: see the condition Following",
        CatchUpStage.Preparing => ObservedRun.FindOutdatedAclFile(view),
        _ when view.Members.FirstOrDefault(LetsClientsRead) is { } open => $"{open} still lets clients read",
        _ when Unmarked.FirstOrDefault() is { } master => $"{master} lacks the restore marker",
        _ => FindLaggingReplica((info, master) =>
            info.IsMasterLinkUp && info.FunctionLibraries < master.FunctionLibraries),
    };

    IEnumerable<Member> Owners => view.Masters.Where(master => !master.Server.Slots.IsEmpty);

    bool Follows => record.Stage == FollowStage.Following;

    bool IsFollowerReady => isReportFresh && _report!.CanCatchUp;

    public CatchUpFacts ReadFacts(bool isSpecInvalid) => new(_seen.At, _seen.Cluster.Metadata.Uid!)
    {
        IsSpecInvalid = isSpecInvalid,
        HasRestoreMarker = Follows && Owners.Any(master => _seen.PartlyRestored?.Contains(master.Id) == true),
        ReportedAt = _report?.At,
        Request = _report?.CatchesUpSince,
        SyncedAt = _report?.SyncedAt,
        IsFollowerReady = IsFollowerReady,
        IsStagePending = record.CatchUp is not null && Obstacle is not null,
    };

    /// <summary>
    /// Whether this replica of an unresponsive master may still have the function library that marks an unfinished
    /// restore, and bring it back in a failover. Replicas are not queried for it: it is inferred from their having a
    /// second library, beside <c>PartialRestoreMarker.TraceLibrary</c>.
    /// </summary>
    bool MayTakeOverWithMarker(Member replica) =>
        replica.Server is { Myself.MasterId: { } id, Info.FunctionLibraries: > 1 } && view.Find(id) is null;

    /// <summary>
    /// Describes a replica that lags behind its master; null if none does. A function library that marks an unfinished
    /// restore is added before the restored keys and removed after them, so the library count reveals a lag.
    /// </summary>
    string? FindLaggingReplica(Func<RedisInfo, RedisInfo, bool> isLagging) => (
        from replica in view.Members
        where replica.Server.Myself.MasterId is { } id && view.Find(id) is { } master
            && isLagging(replica.Server.Info, master.Server.Info)
        select $"{replica} is behind its master; if that lasts, delete its pod").FirstOrDefault();

    /// <summary>
    /// Whether a client's ACL user can still read on the server. Manually created users are ignored, as the operator
    /// cannot restrict them; the ReadOnly condition lists them.
    /// </summary>
    bool LetsClientsRead(Member member) => (member.Server.Users ?? ClientUsers.Unrestricted.Users).Any(user =>
        (user.Name == AclUser.Default || view.Spec.Users.Any(known => known.Name == user.Name))
        && !ReadOnlyAcl.DeniesReads(user));
}
