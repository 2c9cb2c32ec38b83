using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// A master whose slots are not served, although it has replicas that answer. Either it does not answer, or it
/// restarted without its keys, which its replicas lose as soon as they copy it.
/// </summary>
/// <remarks>
/// A replica copies a master that came back empty some 5 s after its start. CLUSTER FAILOVER FORCE is in time: sent
/// 0.1 s after the start, it had made the replica the master, with all keys, 0.25 s later (Redis 7.0). The empty server
/// then follows the new master.
/// </remarks>
/// <param name="Id">Its node id.</param>
/// <param name="Name">Its pod, or, if that is unknown, its id.</param>
/// <param name="Shard">Its shard, or, if that is unknown, that of a replica.</param>
/// <param name="Fate">What is known of the end of its process.</param>
/// <param name="Replicas">
/// Its replicas that answer, the one with most of the data first. Among equals, those of its own shard come first.
/// </param>
public sealed record LostMaster(NodeId Id, string Name, int Shard, NodeFate Fate, IReadOnlyList<Member> Replicas)
{
    /// <summary>A master that has run for longer is empty because a user emptied it.</summary>
    static readonly TimeSpan JustStarted = TimeSpan.FromMinutes(1);

    /// <summary>A gate that waits for longer than this waits for a person.</summary>
    static readonly TimeSpan LongestGate = TimeSpan.FromMinutes(4);

    /// <summary>A pod whose containers are not created in this time may have lost its disk.</summary>
    static readonly TimeSpan LongestCreation = TimeSpan.FromMinutes(10);

    /// <summary>The kubelet takes about five minutes for this many restarts.</summary>
    const int MostRestarts = 5;

    /// <summary>The master itself if it restarted without its keys; null if it does not answer.</summary>
    public Member? Returned { get; init; }

    /// <summary>Where it ran; null if that is unknown.</summary>
    public NodeTrace? Trace { get; init; }

    /// <summary>When its container ended, by the clock of its host; null where that was not reported.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>
    /// Whether it is starting, or will start when its last pod is gone, with all the data that it had.
    /// </summary>
    public bool IsStarting { get; init; }

    /// <summary>
    /// Its pod, if that still has its volume and a node to run on; otherwise null. The master can then return with all
    /// its keys, so nobody is advised to promote a replica that lacks some.
    /// </summary>
    public PodObservation? ReturningPod { get; init; }

    /// <summary>Whether its pod has been trying to start for so long that it may never do so.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>Whether it was importing its first slots. Redis elects no replica of such a master.</summary>
    public bool HadNoSlot { get; init; }

    /// <summary>The lost masters, by shard.</summary>
    public static IReadOnlyList<LostMaster> Find(ClusterView view)
    {
        var returned = from master in view.Masters where IsEmptied(view, master) select OfReturned(view, master);
        var silent = from replica in view.Members
                     where replica.Server.Myself.MasterId is { } followed && view.Find(followed) is null
                     where !GuestMasters.HoldsOnlyKeysOfOwnMaster(view, replica)
                     group replica by replica.Server.Myself.MasterId!.Value into replicas
                     let owns = OwnsUnservedSlots(view, replicas.Key)
                     where owns || replicas.Any(replica => HasImportsOf(view, replicas.Key, replica))
                     select OfSilent(view, replicas.Key, [.. replicas]) with { HadNoSlot = !owns };
        return [.. returned.Concat(silent).OrderBy(lost => lost.Shard).ThenBy(lost => lost.Id)];
    }

    /// <summary>
    /// Whether the server lost keys that a replica of it still holds, so that it must not be given slots.
    /// </summary>
    public static bool IsEmptied(ClusterView view, Member master) =>
        master.Server is { IsMaster: true, HoldsKeys: false, Info.IsLoading: false }
        && master.Server.Info.Uptime < JustStarted
        && view.Members.Any(replica => HoldsKeysOf(view, master, replica));

    /// <summary>Where the master answers if it has restarted.</summary>
    public IReadOnlyList<RedisEndpoint> Addresses(ClusterView view)
    {
        var present = view.Observation.Pods.FirstOrDefault(pod => pod.Name == Trace?.Pod)?.Address;
        var addresses = (Trace?.Addresses ?? []).Append(present ?? "").Where(address => address.Length > 0);
        return
        [
            .. from address in addresses.Distinct(StringComparer.Ordinal)
               from endpoint in view.Observation.Doors.Of(address, Trace?.Pod ?? "")
               select endpoint,
        ];
    }

    static LostMaster OfReturned(ClusterView view, Member master)
    {
        var fate = new NodeFate(ProcessEnd.Proven, "it came back without its keys");
        var replicas =
            MostDataFirst(view, view.Members.Where(replica => HoldsKeysOf(view, master, replica)), master.Shard);
        return new LostMaster(master.Id, master.ToString(), master.Shard, fate, replicas) { Returned = master };
    }

    static LostMaster OfSilent(ClusterView view, NodeId id, List<Member> replicas)
    {
        var trace = NodeTrace.Of(view, id);
        var pod = view.Observation.Pods.FirstOrDefault(pod => pod.Name == trace?.Pod);
        var name = trace?.Pod ?? id.ToString();
        var shard = Enumerable.Range(0, view.Spec.Shards).Union(view.SurplusShards)
            .FirstOrDefault(shard => ClusterNames.IsPodOf(view.Observation.Key.Name, shard, name), replicas[0].Shard);
        return new LostMaster(id, name, shard, NodeFate.Of(view, id), MostDataFirst(view, replicas, shard))
        {
            Trace = trace,
            EndedAt = pod is not null && trace!.IsIn(pod) ? EndOf(pod.Container) : null,
            IsStarting = trace is not null && StartsWithItsData(view, trace, pod),
            ReturningPod = pod is not null && CanReturn(view, trace!, pod) ? pod : null,
            IsOverdue = pod is not null && HasTriedForLong(view, trace!, pod),
        };
    }

    static bool StartsWithItsData(ClusterView view, NodeTrace trace, PodObservation? pod)
    {
        if (pod is null ? view.Spec.Storage is not null : view.HasVolume(pod))
        {
            return pod is null or { IsStarting: true }
                || (pod.IsTerminating && view.Observation.Host(pod.Host) is { IsReady: true });
        }

        // Without a volume an append-only file lasts as long as the pod.
        return RedisConfig.IsAppendOnly(view.Spec) && pod is { IsStarting: true } && pod.Uid == trace.PodUid;
    }

    static bool CanReturn(ClusterView view, NodeTrace trace, PodObservation pod)
    {
        var seen = view.Observation;
        var hasItsVolume = view.HasVolume(pod)
            && seen.ClaimOf(pod.Name)?.Metadata is { DeletionTimestamp: null } claim
            && (pod.Uid == trace.PodUid || claim.CreationTimestamp?.AddSeconds(1) < pod.Pod.Metadata.CreationTimestamp);
        var hasNode = pod.Host.Length > 0
            ? seen.Host(pod.Host) is { IsReady: true }
            : seen.VolumePlaces.GetValueOrDefault(pod.Name)?.Required is null;
        return hasItsVolume && hasNode && pod.Server is null && !HasTriedForLong(view, trace, pod);
    }

    static bool HasTriedForLong(ClusterView view, NodeTrace trace, PodObservation pod) =>
        (pod.IsAtGate && view.Observation.At - pod.StartedAt > LongestGate)
        || (pod.NeverStarted && view.Observation.At - pod.Pod.Metadata.CreationTimestamp > LongestCreation)
        || (pod.HasEnded && pod.Restarts - (pod.Uid == trace.PodUid ? trace.Restarts : 0) >= MostRestarts);

    static DateTimeOffset? EndOf(V1ContainerStatus? container) =>
        (container?.State?.Terminated ?? container?.LastState?.Terminated)?.FinishedAt;

    /// <summary>
    /// Whether any server believes that it owns slots that no master claims. Otherwise it is replaced already.
    /// </summary>
    static bool OwnsUnservedSlots(ClusterView view, NodeId id) => view.Members.Any(member =>
        member.Server.Nodes.Find(id) is { } entry && !entry.Slots.Except(view.Owners.Claimed).IsEmpty);

    /// <summary>Whether no master has taken over the replica's keys, and clients or a gate wait for them.</summary>
    static bool HasImportsOf(ClusterView view, NodeId id, Member replica) =>
        replica.Server.HoldsKeys
        && view.Owners.Claimed.IsFull
        && replica.Server.Nodes.Find(id) is { Slots.IsEmpty: true }
        && view.Masters.All(master =>
            master.Shard != replica.Shard || master.Server is { Slots.IsEmpty: true, HoldsKeys: false })
        && (GoneNodes.IsPeerOfOpenSlot(view, id)
            || view.Observation.Pods.Any(pod => pod.IsAtGate && pod.Name == GoneNodes.PodOf(view, id)));

    static bool HoldsKeysOf(ClusterView view, Member master, Member replica) =>
        replica.Server.Myself.MasterId == master.Id
        && replica.Server is { HoldsKeys: true, IsInSync: false, Info.IsLoading: false }
        && replica.Server.Info.Uptime >= master.Server.Info.Uptime
        && !GuestMasters.HoldsOnlyKeysOfOwnMaster(view, replica);

    static List<Member> MostDataFirst(ClusterView view, IEnumerable<Member> replicas, int shard) =>
    [
        .. from replica in replicas
           orderby replica.Server.Info.ReplicaOffset descending,
               ExcludeReplicas.IsOlderThanItsMaster(view, replica), replica.Shard != shard, replica.Ordinal
           select replica,
    ];
}
