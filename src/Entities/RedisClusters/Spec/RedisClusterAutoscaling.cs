namespace Slotwise.Entities;

/// <summary>The limits and targets for scaling the number of shards.</summary>
public sealed record RedisClusterAutoscaling
{
    /// <summary>Minimum number of shards, 1 to 500.</summary>
    [Range(1, RedisClusterSpec.MaxShards)]
    public required int MinShards { get; init; }

    /// <summary>Maximum number of shards, 1 to 500.</summary>
    [Range(1, RedisClusterSpec.MaxShards)]
    public required int MaxShards { get; init; }

    /// <summary>
    /// The memory usage of a master above which shards are added, in percent of the memory limit, 10 to 90. Must be
    /// below maxMemoryPercent. Defaults to 70 % of maxmemory. Evictable keys do not trigger a scale-out.
    /// </summary>
    [Range(10, 90)]
    public int? TargetMemoryPercent { get; init; }

    /// <summary>
    /// The masters' mean CPU usage above which shards are added, 10 to 90, in percent of one core, or of the CPU limit
    /// if that is lower.
    /// </summary>
    [Range(10, 90)]
    public int TargetCpuPercent { get; set; } = 70;

    /// <summary>How long one fewer shard must have been enough before a shard is removed, 15 to 7200 seconds.</summary>
    [Range(15, 7200)]
    public int ShrinkAfterSeconds { get; set; } = 900;
}
