namespace Slotwise.Entities;

/// <summary>What spec.backup.continuous has archived.</summary>
public sealed record RedisClusterHistory
{
    /// <summary>The last ten ranges, the oldest first. slotwise backup list shows all.</summary>
    [AtomicList]
    public IReadOnlyList<RestorableRange>? Ranges { get; init; }

    /// <summary>The last ten uses of FLUSHALL or FLUSHDB, the oldest first.</summary>
    [AtomicList]
    public IReadOnlyList<RecordedFlush>? Flushes { get; init; }
}

/// <summary>Seconds that can all be restored.</summary>
public sealed record RestorableRange
{
    /// <summary>The first second.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>The last second; absent while the range grows.</summary>
    public DateTimeOffset? To { get; init; }
}

/// <summary>A flush of at least one shard.</summary>
public sealed record RecordedFlush
{
    /// <summary>When the archiver saw it.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The time to restore in order to undo it; absent if the history has none.</summary>
    public DateTimeOffset? Before { get; init; }
}
