namespace Slotwise.Reconcilers.State;

/// <summary>What the operator has measured over time. A new operator measures anew before it decides.</summary>
public sealed record UsageObservation
{
    /// <summary>Null where nothing needs them, and for a cluster with hardly any keys.</summary>
    public SlotFigures? Figures { get; init; }

    public string? SurveyFailure { get; init; }

    /// <summary>The slots that held more than a shard's share in the last figures.</summary>
    public IReadOnlyList<int> LargeSlots { get; init; } = [];

    /// <summary>Since when the memory has been spread unevenly while no slot moved.</summary>
    public DateTimeOffset? SkewedSince { get; init; }

    /// <summary>Since when volumes of their present size have been nearly full.</summary>
    public DateTimeOffset? VolumesFullSince { get; init; }

    /// <summary>With autoscaling, the oldest first.</summary>
    public IReadOnlyList<UsageSample> Samples { get; init; } = [];

    /// <summary>With autoscaling: a HorizontalPodAutoscaler that scales the cluster too.</summary>
    public string? OtherAutoscaler { get; init; }
}

/// <summary>The sums over all masters at one time.</summary>
/// <param name="Cores">Processor time since the last sample; null while slots move, and after a failover.</param>
/// <param name="HasEvicted">Since the last sample.</param>
public readonly record struct UsageSample(DateTimeOffset At, long Bytes, double? Cores, bool HasEvicted);
