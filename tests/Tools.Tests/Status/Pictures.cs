using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Tests.Status;

/// <summary>Observations of one cluster at some moments of its life.</summary>
static class Pictures
{
    static readonly SlotSet[] Thirds = [SlotSet.Parse("0-5460"), SlotSet.Parse("5461-10922"), SlotSet.Parse("10923-16383")];

    public static ClusterSnapshot JustApplied { get; } = new(Resource(status: null), []);

    public static ClusterSnapshot ImageMissing { get; } = new(
        Resource(Status(ready: false, "waiting for 6 pods: sample-0-0 waits for its image")),
        [new PodSnapshot("sample-0-0", 0, false, "ErrImagePull: redis:99 is not here; there are redis:7.0", null)]);

    public static ClusterSnapshot Forming { get; } = new(
        Resource(Status(ready: false, "waiting for 5 nodes to meet")),
        [
            Pod(0, 0, Master(0, SlotSet.Empty)),
            Pod(0, 1, Master(3, SlotSet.Empty) with { KnownNodes = 2 }),
            Pod(1, 0, Master(1, SlotSet.Empty)),
            new PodSnapshot("sample-1-1", 1, false, null, null),
        ]);

    public static ClusterSnapshot Ready { get; } = new(
        Resource(Status(ready: true, "6 of 6 servers are ready and all 16384 slots are served")),
        [
            Pod(0, 0, Master(0, Thirds[0])), Pod(0, 1, Replica(3, 0, "up")),
            Pod(1, 0, Replica(4, 1, "up")), Pod(1, 1, Master(1, Thirds[1])),
            Pod(2, 0, Master(2, Thirds[2])), Pod(2, 1, Replica(5, 2, "down")),
        ]);

    public static ClusterSnapshot FromAfar { get; } = Ready with
    {
        Pods = [.. Ready.Pods.Select(pod => pod with { Server = null })],
    };

    /// <summary>Slots move, and so many of them are left.</summary>
    public static ClusterSnapshot Moving(int left)
    {
        var started = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var status = Status(ready: false, "scaling out to 3 shards") with { Operation = new RedisClusterOperation { Kind = "ScalingOut", SlotsRemaining = left, StartTime = started } };
        return Ready with { Resource = Resource(status) };
    }

    public static RedisCluster Resource(RedisClusterStatus? status) => new()
    {
        Metadata = new V1ObjectMeta { Name = "sample", NamespaceProperty = "default", Generation = 2 },
        Spec = new RedisClusterSpec { Shards = 3, ReplicasPerShard = 1, Image = "redis:7.0" },
        Status = status,
    };

    static RedisClusterStatus Status(bool ready, string message) => new()
    {
        ObservedGeneration = 2,
        SlotsAssigned = ready ? 16384 : 0,
        Shards = ready
            ? [.. Thirds.Select((slots, index) => new RedisClusterShardStatus { Index = index, Master = $"sample-{index}-0", Replicas = [$"sample-{index}-1"], Slots = slots.ToString() })]
            : [],
        Conditions =
        [
            new V1Condition { Type = "QuorumSafe", Status = "True", Reason = "MajoritySpread" },
            new V1Condition { Type = "Reconciling", Status = ready ? "False" : "True", Reason = "Forming", Message = ready ? "" : message },
            new V1Condition { Type = "Ready", Status = ready ? "True" : "False", Reason = ready ? "Ready" : "Forming", Message = message },
        ],
    };

    static PodSnapshot Pod(int shard, int ordinal, ServerSnapshot node) => new($"sample-{shard}-{ordinal}", shard, true, null, node);

    static ServerSnapshot Master(int index, SlotSet slots) => new(
        new ClusterNode { Id = Id(index), Flags = ClusterNodeFlags.Master, Slots = slots },
        RedisInfo.Parse($"used_memory:{1536 * 1024 * (index + 1)}\r\ndb0:keys={1234567 * index},expires=0,avg_ttl=0\r\n"),
        KnownNodes: 6);

    static ServerSnapshot Replica(int index, int master, string link) => new(
        new ClusterNode { Id = Id(index), Flags = ClusterNodeFlags.Replica, MasterId = Id(master) },
        RedisInfo.Parse($"master_link_status:{link}\r\n"),
        KnownNodes: 6);

    static NodeId Id(int index) => NodeId.Parse(new string((char)('a' + index), NodeId.TextLength));
}
