using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>What keeps the keys safe in a move between two masters, whether it is new or resumed.</summary>
public sealed record MoveSafety
{
    /// <summary>
    /// How long a move waits for a replica that is unready or silent. It then continues without it, as an open slot
    /// must not stay open for as long as a node is down.
    /// </summary>
    static readonly TimeSpan ReplicaPatience = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long open slots wait for a replica of their source: enough for a kubelet to report a kill. The target
    /// ignores gossip about slots that it imports, and sends their clients to a failed source until the move continues.
    /// </summary>
    static readonly TimeSpan KillReportDelay = TimeSpan.FromSeconds(15);

    public static MoveSafety None => new();

    public long? SourceLimit { get; init; }

    public long? TargetLimit { get; init; }

    /// <summary>The target's replicas that are in sync, with their memory limits.</summary>
    public IReadOnlyList<(MemberReference Server, long? Limit)> TargetReplicas { get; init; } = [];

    public UnreplicatedKeys Unreplicated { get; init; } = new();

    public KeyLimit? KeyLimit { get; init; }

    /// <summary>Where to record a large key that the move finds, so that the next plan knows of it.</summary>
    public LargeKeyTracker? LargeKeys { get; init; }

    public static MoveSafety Of(ClusterView view, Member source, Member target) => new()
    {
        SourceLimit = ForkHeadroom.LimitOf(source.Pod),
        TargetLimit = ForkHeadroom.LimitOf(target.Pod),
        TargetReplicas =
        [
            .. from replica in ReplicasOf(view, target) select (replica.MemberRef, ForkHeadroom.LimitOf(replica.Pod)),
        ],
        Unreplicated = UnreplicatedMoves.Of(view).Between(source.Shard, target.Shard),
        KeyLimit = MoveKills.FindKeyLimit(view, source, target),
        LargeKeys = view.Observation.Usage.LargeKeys.Tracker,
    };

    /// <summary>
    /// Returns why no key may move between these masters now; null if keys may move. The target's replicas must be
    /// there to receive the keys. The source needs its replicas too, as it may be the last copy after a failover that
    /// the move has caused.
    /// </summary>
    /// <param name="isResumed">Whether the slots are open already.</param>
    public static RuleResult? FindHold(ClusterView view, Member source, Member target, bool isResumed) =>
        MoveKills.FindHold(view, source, target, isResumed)
        ?? AwaitReplica(view, target, ReplicaPatience, _ => true)
        ?? AwaitReplica(view, source, isResumed ? KillReportDelay : ReplicaPatience, pod => !IsOnlineAt(source, pod));

    /// <summary>Whether a slot has a known key that must not move key by key, so that it cannot be finished.</summary>
    public static bool HasUnmovableKey(ClusterView view, Member source, Member target, int slot) =>
        view.Observation.Usage.LargeKeys.Keys.Any(key => key.Slot == slot
            && (key.Bytes > MoveKills.FindKeyLimit(view, source, target)?.Bytes
                || MoveMemory.FindShortage(MoveParties.Of(view, source, target, 0), key, isJob: false) is not null));

    /// <summary>Returns the replicas of a master that are in sync, and stay.</summary>
    public static IEnumerable<Member> ReplicasOf(ClusterView view, Member master) =>
        view.ReplicasOf(master.Id).Where(replica => replica.Server.IsInSync && !replica.Pod.IsTerminating);

    static RuleResult? AwaitReplica(
        ClusterView view, Member master, TimeSpan patience, Func<PodObservation, bool> isNeeded) => (
        from pod in FindAbsentReplicas(view, master)
        where isNeeded(pod) && !HasBeenAwayFor(view, master, pod, patience)
        let message = $"no key moves from or to {master} until {pod.Name} is a replica in sync, or has been unready or "
            + $"cut off from its master for {patience.TotalSeconds:0} s"
        select RuleResult.Of(new Wait("Moving", message, view.GossipInterval) { IsLocal = true })).FirstOrDefault();

    /// <summary>Whether a master reports a pod that does not answer the operator as its replica in sync.</summary>
    static bool IsOnlineAt(Member master, PodObservation pod) => pod.Server is null
        && master.Server.Info.Replicas.Any(replica => replica.Ip == pod.Address && replica.State == "online");

    /// <summary>A pod that is cut off from the network can stay Ready, because its own node probes it.</summary>
    static bool HasBeenAwayFor(ClusterView view, Member master, PodObservation pod, TimeSpan time) =>
        view.Observation.At - pod.UnreadySince > time
        || (pod.Server is null && master.Server.NodeTable.Nodes.Any(node =>
            node.PingAgeAt(master.Server.Info) > time && MissingServers.PodOf(view, node.Id) == pod.Name));

    /// <summary>
    /// Returns the pods that should be in sync with this master soon, but are not. A second master of the shard is
    /// exempt, as it can become a replica only after its slots and keys have moved.
    /// </summary>
    static IEnumerable<PodObservation> FindAbsentReplicas(ClusterView view, Member master) =>
        from pod in view.Observation.PodsOf(master.Shard)
        where view.LeaderOf(master.Shard) == master && pod.Name != master.Pod.Name
        where pod is { IsTerminating: false, StartProblem: null } && pod.Ordinal < view.Spec.ServersPerShard
        let member = view.MembersOf(master.Shard).FirstOrDefault(one => one.Pod.Name == pod.Name)
        where member is null
            || !(ServerHealth.IsInSyncWithItsShard(view, member)
                || member.Server is { IsMaster: true } and ({ HoldsKeys: true } or { Slots.IsEmpty: false }))
        select pod;
}
