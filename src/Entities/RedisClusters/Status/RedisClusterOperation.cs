namespace Slotwise.Entities;

/// <summary>A change of the cluster that takes several reconciles.</summary>
public sealed record RedisClusterOperation
{
    /// <summary>The type of operation, such as Forming, ScalingOut, ScalingIn, Rebalancing or Updating.</summary>
    public required string Kind { get; init; }

    /// <summary>The number of slots left to migrate. Absent if the operation migrates no slots.</summary>
    public int? SlotsRemaining { get; init; }

    /// <summary>The number of pods left to replace. Absent if the operation replaces no pods.</summary>
    public int? PodsRemaining { get; init; }

    /// <summary>The time at which the operation started.</summary>
    public DateTimeOffset? StartTime { get; init; }
}
