namespace Slotwise.Reconcilers.State;

/// <summary>
/// The memory, CPU and disk usage that the operator has measured over time, for rebalancing and autoscaling. A
/// restarted operator measures again before it decides.
/// </summary>
public sealed record UsageObservation
{
    /// <summary>The per-slot measurements; null if no rule needs them, or the cluster has hardly any keys.</summary>
    public SlotMetrics? Metrics { get; init; }

    public string? SurveyFailure { get; init; }

    /// <summary>The keys that may be too large to move; none while the number of shards is as specified.</summary>
    public LargeKeys LargeKeys { get; init; } = LargeKeys.None;

    /// <summary>The slots that, when last measured, each held more data than a whole shard would if balanced.</summary>
    public IReadOnlyList<int> LargeSlots { get; init; } = [];

    /// <summary>Since when the memory has been spread unevenly while no slot moved.</summary>
    public DateTimeOffset? SkewedSince { get; init; }

    /// <summary>Since when a volume of the current size has been nearly full.</summary>
    public DateTimeOffset? VolumesFullSince { get; init; }

    /// <summary>The usage history for autoscaling, oldest first; empty without autoscaling.</summary>
    public IReadOnlyList<UsageSample> Samples { get; init; } = [];

    /// <summary>The name of a HorizontalPodAutoscaler that competes with <c>spec.autoscaling</c>.</summary>
    public string? OtherAutoscaler { get; init; }
}

/// <summary>The usage of all masters together at one time.</summary>
/// <param name="Cores">The CPU cores used since the last sample; null while slots move, and after a failover.</param>
/// <param name="HasEvicted">Whether keys were evicted since the last sample.</param>
public readonly record struct UsageSample(DateTimeOffset At, long Bytes, double? Cores, bool HasEvicted);
