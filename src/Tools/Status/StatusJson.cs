using System.Text.Json.Nodes;
using static Slotwise.Tools.CommandLine.JsonOutput;

namespace Slotwise.Tools.Status;

/// <summary>Formats <c>slotwise status</c> as JSON. The fields are documented in docs/cli.md, and stable.</summary>
static class StatusJson
{
    public static string OfList(IEnumerable<ClusterSnapshot> clusters) =>
        Write(new() { ["clusters"] = List(clusters, Summary) });

    public static string Of(ClusterSnapshot snapshot)
    {
        var cluster = Summary(snapshot);
        cluster["reachable"] = snapshot.IsRedisReachable;
        cluster["readyPods"] = snapshot.ReadyPods;
        cluster["wantedPods"] = snapshot.WantedPods;
        cluster["shards"] = List(ShardState.Of(snapshot), Shard);
        cluster["problems"] = List(ClusterText.Problems(snapshot), problem => problem);
        return Write(cluster);
    }

    static JsonObject Summary(ClusterSnapshot snapshot) => new()
    {
        ["namespace"] = snapshot.Resource.Metadata.NamespaceProperty,
        ["name"] = snapshot.Resource.Metadata.Name,
        ["ready"] = snapshot.IsReady,
        ["state"] = ClusterText.State(snapshot),
        ["paused"] = snapshot.Spec.Paused,
        ["deleting"] = snapshot.IsDeleting,
        ["image"] = snapshot.Spec.Image,
        ["wantedShards"] = snapshot.Spec.Shards,
        ["replicasPerShard"] = snapshot.Spec.ReplicasPerShard,
        ["slots"] = snapshot.Slots,
        ["conditions"] = List(ClusterText.Conditions(snapshot), item => new JsonObject
        {
            ["type"] = item.Condition.Type,
            ["status"] = item.Condition.Status,
            ["reason"] = item.Condition.Reason,
            ["message"] = item.Condition.Message,
        }),
    };

    static JsonObject Shard(ShardState shard) => new()
    {
        ["index"] = shard.Index,
        ["master"] = shard.Master,
        ["replicas"] = List(shard.Replicas, one => new JsonObject { ["pod"] = one.Pod, ["state"] = one.State }),
        ["ranges"] = shard.Slots?.ToString() ?? shard.ReportedSlots,
        ["keys"] = shard.Keys,
        ["bytes"] = shard.UsedMemory,
    };
}
