namespace Slotwise.Entities;

/// <summary>How rolling updates replace pods.</summary>
public sealed record RedisClusterUpdate
{
    /// <summary>
    /// Maximum number of shards disrupted at a time, 1 to 50, including by pod evictions. The operator disrupts fewer
    /// if the remaining masters would not be a majority.
    /// </summary>
    [Range(1, 50)]
    public int MaxParallelShards { get; set; } = 1;

    /// <summary>Pauses pod replacement. The rest of reconciliation continues.</summary>
    public bool Paused { get; init; }
}
