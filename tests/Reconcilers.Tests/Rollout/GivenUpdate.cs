using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Rollout;

/// <summary>Clusters of Redis 7.0 that are to be updated, and the steps in which they are.</summary>
static class GivenUpdate
{
    /// <summary>Every pod is outdated, as the spec wants Redis 7.2, and perhaps another change.</summary>
    public static Given NewImage(
        int shards,
        Func<RedisClusterSpec, RedisClusterSpec>? change = null,
        int replicas = 1,
        string? storage = null) =>
        Given.Cluster(shards, replicas, storage)
            .Wants(spec => spec with { Image = "redis:7.2" })
            .Wants(change ?? (spec => spec));

    /// <summary>The spec wants pods of 100 MiB.</summary>
    public static RedisClusterSpec LessMemory(RedisClusterSpec spec) => spec with { Resources = HundredMebibytes };

    public static RedisClusterSpec MoreMemory(RedisClusterSpec spec) => spec with { Resources = Limit("200Mi") };

    static V1ResourceRequirements HundredMebibytes => Limit("100Mi");

    static V1ResourceRequirements Limit(string memory) => new()
    {
        Limits = new SortedDictionary<string, Quantity>(StringComparer.Ordinal) { ["memory"] = new(memory) },
    };

    /// <summary>More than 100 MiB.</summary>
    public static void UsesMuchMemory(GivenServer server) => server.Info["used_memory"] = "200000000";

    /// <summary>The process of the pod's server takes 95 of its 100 MiB.</summary>
    public static Given NearsLimit(this Given given, string name) => given
        .Server(name, server => server.Info["used_memory_rss"] = $"{95 << 20}")
        .Pod(name, pod => pod with
        {
            Pod = pod.Pod with
            {
                Spec = pod.Pod.Spec! with
                {
                    Containers = [new() { Name = "redis", Resources = HundredMebibytes }],
                },
                Status = pod.Pod.Status! with
                {
                    ContainerStatuses = [pod.Container! with { Resources = HundredMebibytes }],
                },
            },
        });

    public static string Changes(int shard) =>
        $"change the pod template of StatefulSet orders-{shard}: image redis:7.0 -> redis:7.2";

    public static string Replaces(string pod) => $"replace {pod}: pod template";
}
