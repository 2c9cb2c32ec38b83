using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// A master whose slots are not served, although it has responsive replicas. Either it is unresponsive, or it restarted
/// empty, in which case its replicas lose their keys as soon as they resync.
/// </summary>
/// <remarks>
/// A replica resyncs from an empty master about 5 s after that master starts. CLUSTER FAILOVER FORCE is fast enough:
/// sent 0.1 s after the start, it promoted the replica, with all keys, within 0.25 s (Redis 7.0). The empty server then
/// replicates the new master.
/// </remarks>
/// <param name="Name">The master's pod name, or its node ID if the pod is unknown.</param>
/// <param name="Shard">The master's shard, or a replica's if that is unknown.</param>
/// <param name="Fate">The evidence that the master's process has exited.</param>
/// <param name="Replicas">The responsive replicas, most data first. Ties favour the master's own shard.</param>
public sealed record LostMaster(NodeId Id, string Name, int Shard, ServerFate Fate, IReadOnlyList<Member> Replicas)
{
    /// <summary>
    /// The uptime after which an empty master is assumed to have been emptied by a user, not a restart.
    /// </summary>
    static readonly TimeSpan JustStarted = TimeSpan.FromMinutes(1);

    /// <summary>The time after which a pod at its startup gate (gate.sh) is assumed to need manual action.</summary>
    static readonly TimeSpan GateTimeout = TimeSpan.FromMinutes(4);

    /// <summary>A pod whose containers are not created in this time may have lost its disk.</summary>
    static readonly TimeSpan CreationTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The container restarts after which a master's start is overdue. They take about five minutes.</summary>
    const int MaxRestarts = 5;

    /// <summary>The master itself if it restarted without its keys; null if it is unresponsive.</summary>
    public Member? RestartedEmpty { get; init; }

    /// <summary>The pod and node in which the master ran; null if unknown.</summary>
    public ServerTrace? Trace { get; init; }

    /// <summary>When the master's container terminated, by its node's clock; null if not reported.</summary>
    public DateTimeOffset? ExitedAt { get; init; }

    /// <summary>
    /// Whether the unresponsive master is restarting with all its data, or will once its old pod is gone.
    /// </summary>
    public bool IsStarting { get; init; }

    /// <summary>
    /// The master's pod, if it still has its volume and a node to run on; otherwise null. The master can then return
    /// with all its keys, so the status does not advise promoting a replica that lacks some.
    /// </summary>
    public PodObservation? ReturningPod { get; init; }

    /// <summary>Whether the master's pod has been trying to start for so long that it may never succeed.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>
    /// Whether the master was importing its first slots. Redis elects no replica of a slotless master.
    /// </summary>
    public bool HadNoSlot { get; init; }

    /// <summary>Returns the lost masters, ordered by shard.</summary>
    public static IReadOnlyList<LostMaster> Find(ClusterView view)
    {
        var returned = from master in view.Masters where IsEmptied(view, master) select OfRestartedEmpty(view, master);
        var unresponsive = from replica in view.Members
                           where replica.Server.Myself.MasterId is { } followed && view.Find(followed) is null
                           where !MisplacedMasters.HoldsOnlyKeysOfOwnMaster(view, replica)
                           group replica by replica.Server.Myself.MasterId!.Value into replicas
                           let owns = OwnsUnservedSlots(view, replicas.Key)
                           where owns || replicas.Any(replica => HasImportsOf(view, replicas.Key, replica))
                           select OfUnresponsive(view, replicas.Key, [.. replicas]) with { HadNoSlot = !owns };
        return [.. returned.Concat(unresponsive).OrderBy(lost => lost.Shard).ThenBy(lost => lost.Id)];
    }

    /// <summary>
    /// Whether the master restarted empty while a replica still holds its keys. It must not be assigned slots then.
    /// </summary>
    public static bool IsEmptied(ClusterView view, Member master) =>
        master.Server is { IsMaster: true, HoldsKeys: false, Info.IsLoading: false }
        && master.Server.Info.Uptime < JustStarted
        && view.Members.Any(replica => HoldsKeysOf(view, master, replica));

    /// <summary>Returns the endpoints at which the master would answer if it had restarted.</summary>
    public IReadOnlyList<RedisEndpoint> Addresses(ClusterView view)
    {
        var present = view.Observation.Pods.FirstOrDefault(pod => pod.Name == Trace?.Pod)?.Address;
        var addresses = (Trace?.Addresses ?? []).Append(present ?? "").Where(address => address.Length > 0);
        return
        [
            .. from address in addresses.Distinct(StringComparer.Ordinal)
               from endpoint in view.Observation.Endpoints.Of(address, Trace?.Pod ?? "")
               select endpoint,
        ];
    }

    static LostMaster OfRestartedEmpty(ClusterView view, Member master)
    {
        var fate = new ServerFate(ExitCertainty.Proven, "it came back without its keys");
        var replicas =
            MostDataFirst(view, view.Members.Where(replica => HoldsKeysOf(view, master, replica)), master.Shard);
        return new LostMaster(master.Id, master.ToString(), master.Shard, fate, replicas) { RestartedEmpty = master };
    }

    static LostMaster OfUnresponsive(ClusterView view, NodeId id, List<Member> replicas)
    {
        var trace = ServerTrace.Of(view, id);
        var pod = view.Observation.Pods.FirstOrDefault(pod => pod.Name == trace?.Pod);
        var name = trace?.Pod ?? id.ToString();
        var shard = Enumerable.Range(0, view.Spec.Shards).Union(view.SurplusShards)
            .FirstOrDefault(shard => ClusterNames.IsPodOf(view.Observation.Key.Name, shard, name), replicas[0].Shard);
        return new LostMaster(id, name, shard, ServerFate.Of(view, id), MostDataFirst(view, replicas, shard))
        {
            Trace = trace,
            ExitedAt = pod is not null && trace!.RanIn(pod) ? ExitTimeOf(pod.Container) : null,
            IsStarting = trace is not null && StartsWithItsData(view, trace, pod),
            ReturningPod = pod is not null && CanReturn(view, trace!, pod) ? pod : null,
            IsOverdue = pod is not null && IsStartOverdue(view, trace!, pod),
        };
    }

    static bool StartsWithItsData(ClusterView view, ServerTrace trace, PodObservation? pod)
    {
        if (pod is null ? view.Spec.Storage is not null : view.HasVolume(pod))
        {
            return pod is null or { IsStarting: true }
                || (pod.IsTerminating && view.Observation.FindNode(pod.NodeName) is { IsReady: true });
        }

        // Without a PVC, the append-only file survives a container restart, but not the pod's replacement.
        return RedisConfig.IsAppendOnly(view.Spec) && pod is { IsStarting: true } && pod.Uid == trace.PodUid;
    }

    static bool CanReturn(ClusterView view, ServerTrace trace, PodObservation pod)
    {
        var seen = view.Observation;
        var hasItsVolume = view.HasVolume(pod)
            && seen.ClaimOf(pod.Name)?.Metadata is { DeletionTimestamp: null } claim
            && (pod.Uid == trace.PodUid || claim.CreationTimestamp?.AddSeconds(1) < pod.Pod.Metadata.CreationTimestamp);
        var hasNode = pod.NodeName.Length > 0
            ? seen.FindNode(pod.NodeName) is { IsReady: true }
            : seen.VolumeAffinities.GetValueOrDefault(pod.Name)?.Required is null;
        return hasItsVolume && hasNode && pod.Server is null && !IsStartOverdue(view, trace, pod);
    }

    static bool IsStartOverdue(ClusterView view, ServerTrace trace, PodObservation pod) =>
        (pod.IsAtGate && view.Observation.At - pod.StartedAt > GateTimeout)
        || (pod.NeverStarted && view.Observation.At - pod.Pod.Metadata.CreationTimestamp > CreationTimeout)
        || (pod.HasExited && pod.Restarts - (pod.Uid == trace.PodUid ? trace.Restarts : 0) >= MaxRestarts);

    static DateTimeOffset? ExitTimeOf(V1ContainerStatus? container) =>
        (container?.State?.Terminated ?? container?.LastState?.Terminated)?.FinishedAt;

    /// <summary>
    /// Whether any server lists this master with slots that no responsive master claims. If not, it has been replaced.
    /// </summary>
    static bool OwnsUnservedSlots(ClusterView view, NodeId id) => view.Members.Any(member =>
        member.Server.NodeTable.Find(id) is { } entry && !entry.Slots.Except(view.Owners.Claimed).IsEmpty);

    /// <summary>
    /// Whether the replica holds keys that its lost, still slotless master was importing, and they are still needed: no
    /// other master of the shard has keys, and an open slot or a pod blocked in gate.sh is waiting for them.
    /// </summary>
    static bool HasImportsOf(ClusterView view, NodeId id, Member replica) =>
        replica.Server.HoldsKeys
        && view.Owners.Claimed.IsFull
        && replica.Server.NodeTable.Find(id) is { Slots.IsEmpty: true }
        && HasOnlyEmptyMasters(view, replica.Shard)
        && (MissingServers.IsPeerOfOpenSlot(view, id) || IsWaitingAtGate(view, id));

    static bool HasOnlyEmptyMasters(ClusterView view, int shard) =>
        view.Masters.All(master => master.Shard != shard || master.Server is { Slots.IsEmpty: true, HoldsKeys: false });

    static bool IsWaitingAtGate(ClusterView view, NodeId id) =>
        view.Observation.Pods.Any(pod => pod.IsAtGate && pod.Name == MissingServers.PodOf(view, id));

    static bool HoldsKeysOf(ClusterView view, Member master, Member replica) =>
        replica.Server.Myself.MasterId == master.Id
        && replica.Server is { HoldsKeys: true, IsInSync: false, Info.IsLoading: false }
        && replica.Server.Info.Uptime >= master.Server.Info.Uptime
        && !MisplacedMasters.HoldsOnlyKeysOfOwnMaster(view, replica);

    static List<Member> MostDataFirst(ClusterView view, IEnumerable<Member> replicas, int shard) =>
    [
        .. from replica in replicas
           orderby replica.Server.Info.ReplicaOffset descending,
               ExcludeReplicas.IsOlderThanItsMaster(view, replica), replica.Shard != shard, replica.Ordinal
           select replica,
    ];
}
