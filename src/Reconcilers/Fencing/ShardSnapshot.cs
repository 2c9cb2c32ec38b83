using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>
/// A snapshot of one shard, from which the next change to its fence (min-replicas-to-write on the master) is decided.
/// The decision does no I/O, like the reconcile rules.
/// </summary>
/// <param name="Servers">The probe results of the shard's pods that have an address, by ordinal.</param>
/// <param name="Annotation">The cached fence annotation of the shard's StatefulSet.</param>
public sealed record ShardSnapshot(IReadOnlyList<ProbeSample> Servers, FenceAnnotation? Annotation)
{
    /// <summary>The time without replication traffic that shows a missed ping. Masters send one every second.</summary>
    static readonly TimeSpan MissedPing = TimeSpan.FromSeconds(1.2);

    /// <summary>
    /// The delay before a fence is raised, so that a preStop hook that has lifted it is noticed first, and a flapping
    /// replica causes few annotation writes.
    /// </summary>
    static readonly TimeSpan RaiseDelay = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The delay before min-replicas-to-write is cleared for a broken replication link. After a short outage, TCP
    /// retransmits within this time, so a flapping link does not unfence the master.
    /// </summary>
    static readonly TimeSpan LiftDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether the operator should make masters reject writes without a replica: the spec has nodeLoss: Fast, is not
    /// paused, and does not set min-replicas-to-write itself.
    /// </summary>
    public bool IsWanted { get; init; } = true;

    /// <summary>
    /// Whether spec.config itself sets min-replicas-to-write to 1, so that the operator never resets it to 0.
    /// </summary>
    public bool IsSetByUser { get; init; }

    /// <summary>Whether the master must stay unfenced, as a reconcile step is about to interrupt replication.</summary>
    public bool IsHeld { get; init; }

    /// <summary>Whether an earlier, unanswered request to set min-replicas-to-write to 0 may still arrive.</summary>
    public bool MayBeLifted { get; init; }

    /// <summary>
    /// An unreachable master in whose place this operator has promoted a replica, and that has not answered since. It
    /// is known to reject writes, because of its min-replicas-to-write.
    /// </summary>
    public ServerReference? Replaced { get; init; }

    /// <summary>The responsive replicas, highest replication offset first.</summary>
    public IEnumerable<ProbeSample> Replicas => Servers
        .Where(server => server is { Answers: true, Info.IsReplica: true })
        .OrderByDescending(replica => replica.Info.ReplicaOffset);

    /// <summary>
    /// The fenced master, if its node is unreachable and all its replicas answer; otherwise null. A master that was
    /// busy before is excluded: it does not recount its replicas, so its fence may close too late.
    /// </summary>
    public ProbeSample? UnreachableMaster =>
        Servers.Except(Replicas).ToList() is [{ Reachability: Reachability.NodeUnreachable, WasBusy: false } master]
        && master.MinReplicas is null or Fence.MinReplicas
        && !Servers.Any(server => server.IsIneligible)
        && Annotation?.Proof == Proof
            ? master
            : null;

    /// <summary>
    /// A hash of the replicas' run IDs and replication IDs, which changes if any of the servers restarts. A takeover
    /// relies on the master's fence only if the StatefulSet's annotation still has this hash.
    /// </summary>
    string Proof => ContentHash.Of(string.Concat(
        Replicas.Select(replica => replica.Info.RunId + replica.Info.ReplicationId).Order(StringComparer.Ordinal)));

    /// <summary>
    /// Returns what to do next: set, record or clear min-replicas-to-write, or replace an unreachable master. Null if
    /// nothing is needed.
    /// </summary>
    public FenceAction? Decide()
    {
        if (Servers.Any(server => server.Reachability == Reachability.NotProbed))
        {
            return null;
        }

        if (!IsSetByUser && Replicas.FirstOrDefault(replica => replica.MinReplicas == Fence.MinReplicas) is { } demoted)
        {
            return new(FenceChange.ClearReplica, demoted.Server);
        }

        if (IsWanted && UnreachableMaster is { } lost)
        {
            var haveMissedPing = Replicas.All(replica => replica.OffsetUnchangedFor >= MissedPing);
            return haveMissedPing ? new(FenceChange.ReplaceMaster, lost.Server) : null;
        }

        return Servers.Where(server => server is { Answers: true, Info.IsMaster: true })
            .Select(Decide)
            .FirstOrDefault(action => action is not null);
    }

    FenceAction? Decide(ProbeSample master)
    {
        var own = Replicas.Where(replica => replica.Info.ReplicationId == master.Info.ReplicationId).ToList();
        var linked = own.FindAll(replica => replica.Info.IsMasterLinkUp);
        var isFollowed = linked.Count > 0
            && master.Info.Replicas.Any(link => link is { Port: > 0, State: "online", LagSeconds: <= 1 });
        var isDue = IsWanted && !IsHeld && isFollowed && master.IsPrepared
            && !Servers.Any(server => server is { Answers: true, IsIneligible: true });
        if (master.MinReplicas == Fence.MinReplicas && !isDue && !IsSetByUser)
        {
            var isCut = !isFollowed && own.Exists(IsWaitingForLink)
                && master.Info.Replicas.All(link => link.State == "online");
            return new(FenceChange.Lift, master.Server) { After = isCut ? LiftDelay : TimeSpan.Zero };
        }

        // A takeover may rely on the fence only if all other pods, and nothing else, replicate the master. Any other
        // pod or replication client could acknowledge its writes on its side of a partition, and keep it writable.
        var isProven = master.MinReplicas == Fence.MinReplicas && !MayBeLifted
            && linked.Count == Servers.Count - 1
            && !Fence.HasForeignReplicas(master.Info, linked.Count)
            && linked.TrueForAll(replica => replica.IsPrepared);
        var annotation = IsWanted ? new FenceAnnotation(master.Id, isProven ? Proof : null) : null;
        if (annotation != Annotation && (isFollowed || Annotation?.Master == master.Id || Servers.Count == 1))
        {
            return new(FenceChange.Record, master.Server) { Annotation = annotation };
        }

        return master.MinReplicas == 0 && isDue ? new(FenceChange.Raise, master.Server) { After = RaiseDelay } : null;
    }

    /// <summary>Whether a disconnected replica was in sync before, and so can be elected.</summary>
    static bool IsWaitingForLink(ProbeSample replica) =>
        replica.Info is { IsMasterSyncInProgress: false, TimeSinceMasterIo: not null };
}

public sealed record FenceAction(FenceChange Change, ServerReference Server)
{
    /// <summary>How long every check of the shard must call for this same action before it runs.</summary>
    public TimeSpan After { get; init; }

    /// <summary>The annotation to write to the StatefulSet, if the action records the fence; null removes it.</summary>
    public FenceAnnotation? Annotation { get; init; }
}

public enum FenceChange
{
    Raise,
    Record,
    Lift,
    ClearReplica,
    ReplaceMaster,
}
