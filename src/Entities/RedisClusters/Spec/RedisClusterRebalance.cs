using System.Text.Json.Serialization;

namespace Slotwise.Entities;

/// <summary>How slots are spread over the shards.</summary>
public sealed record RedisClusterRebalance
{
    /// <summary>
    /// Whether rebalancing needs approval. Auto moves slots whenever shards differ by more than the tolerance. Manual
    /// only drains shards that are being removed. It shows other moves in the condition Balanced, and runs them once
    /// the annotation slotwise.dev/approve-rebalance has that plan's id.
    /// </summary>
    public RebalanceMode Mode { get; init; }

    /// <summary>
    /// What is balanced across shards: the number of Slots (the default), Memory or Load. Memory and Load move slots
    /// when a shard stays more than 10 % from the mean. Load needs Valkey 8 or Redis 8.2.
    /// </summary>
    public RebalanceMeasure? By { get; init; }

    [JsonIgnore]
    public RebalanceMeasure Measure => By ?? RebalanceMeasure.Slots;

    /// <summary>
    /// Maximum number of concurrent slot migrations, each from a different shard, 1 to 50. More is faster, but puts
    /// more load on the servers.
    /// </summary>
    [Range(1, 50)]
    public int MaxParallelMoves { get; set; } = 4;

    /// <summary>
    /// How far a shard's slot count may deviate from the mean before a rebalance starts, in percent of the mean, 0 to
    /// 50. A rebalance gives every shard its exact share. An empty shard is always filled. Applies only to balancing by
    /// Slots.
    /// </summary>
    [Range(0, 50)]
    public int TolerancePercent { get; set; } = 2;
}

/// <summary>Whether rebalancing needs approval.</summary>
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
