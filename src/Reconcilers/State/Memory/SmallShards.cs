namespace Slotwise.Reconcilers.State;

/// <summary>
/// Finds the shards whose pods have less memory than others. A scale-in does not enlarge the pods that it removes, so
/// the one redis.conf of the cluster may be written for larger pods than theirs.
/// </summary>
public static class SmallShards
{
    /// <summary>Returns the shard's smallest memory limit if some pod has a higher one, or none; else null.</summary>
    public static long? LimitOf(ClusterView view, int shard)
    {
        var limits = view.GetOrCompute(nameof(SmallShards), view =>
        {
            var pods = view.Observation.Pods.Select(pod => (pod.Shard, Limit: ForkHeadroom.LimitOf(pod))).ToList();
            var largest = pods.Max(pod => (long?)(pod.Limit ?? long.MaxValue));
            return pods.Where(pod => pod.Limit < largest).ToLookup(pod => pod.Shard, pod => pod.Limit);
        });
        return limits[shard].Min();
    }

    /// <summary>
    /// Returns the maxmemory that suits a small shard; null for other shards, and if spec.config sets maxmemory.
    /// </summary>
    public static long? MaxMemoryOf(ClusterView view, int shard) =>
        LimitOf(view, shard) is { } limit && RedisConfig.SpecMaxMemory(view.Spec) is null
            ? RedisConfig.MaxMemory(view.Spec, limit)
            : null;
}
