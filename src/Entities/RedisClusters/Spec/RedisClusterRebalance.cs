using System.Text.Json.Serialization;

namespace Slotwise.Entities;

/// <summary>How slots are spread over the shards.</summary>
public sealed record RedisClusterRebalance
{
    /// <summary>
    /// Auto moves slots whenever shards differ by more than the tolerance. Manual only empties shards that are to be removed: what else would be moved is shown in the
    /// condition Balanced, and moved once the annotation slotwise.dev/approve-rebalance names that plan.
    /// </summary>
    public RebalanceMode Mode { get; init; }

    /// <summary>
    /// What the shards get equal parts of: the number of Slots, which is the default, their Memory, or their Load.
    /// Memory and Load move slots when a shard stays more than 10 % from the mean. Load needs Valkey 8 or Redis 8.2.
    /// </summary>
    public RebalanceMeasure? By { get; init; }

    [JsonIgnore]
    public RebalanceMeasure Measure => By ?? RebalanceMeasure.Slots;

    /// <summary>
    /// Moves that run at a time, each from another shard, 1 to 50. More is faster and takes more of the servers' time.
    /// </summary>
    [Range(1, 50)]
    public int MaxParallelMoves { get; set; } = 4;

    /// <summary>
    /// How far the slots of a shard may be from the mean before any are moved, in percent of the mean, 0 to 50. Once some move, all shards get their exact share;
    /// an empty shard is always filled. It applies only to a balance by Slots.
    /// </summary>
    [Range(0, 50)]
    public int TolerancePercent { get; set; } = 2;
}

/// <summary>Who decides that slots move.</summary>
public enum RebalanceMode
{
    Auto,
    Manual,
}

/// <summary>What is spread evenly.</summary>
public enum RebalanceMeasure
{
    Slots,
    Memory,
    Load,
}
