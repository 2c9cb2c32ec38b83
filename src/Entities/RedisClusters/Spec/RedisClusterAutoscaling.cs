namespace Slotwise.Entities;

/// <summary>Between which sizes the operator scales the cluster, and what it aims at.</summary>
public sealed record RedisClusterAutoscaling
{
    /// <summary>The fewest shards, 1 to 500.</summary>
    [Range(1, RedisClusterSpec.MaxShards)]
    public required int MinShards { get; init; }

    /// <summary>The most shards, 1 to 500.</summary>
    [Range(1, RedisClusterSpec.MaxShards)]
    public required int MaxShards { get; init; }

    /// <summary>
    /// The memory of a master above which the cluster grows, in percent of the memory limit, 10 to 90. It has to be
    /// below maxMemoryPercent. By default, 70 % of maxmemory. Keys that may be evicted make no cluster grow.
    /// </summary>
    [Range(10, 90)]
    public int? TargetMemoryPercent { get; init; }

    /// <summary>
    /// The mean processor time of the masters above which the cluster grows, 10 to 90, in percent of one core or of a
    /// lower processor limit.
    /// </summary>
    [Range(10, 90)]
    public int TargetCpuPercent { get; set; } = 70;

    /// <summary>How long a shard has to be needless before it is removed, 15 to 7200.</summary>
    [Range(15, 7200)]
    public int ShrinkAfterSeconds { get; set; } = 900;
}
