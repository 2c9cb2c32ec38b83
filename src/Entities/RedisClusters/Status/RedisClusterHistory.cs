namespace Slotwise.Entities;

/// <summary>The history that spec.backup.continuous has archived for point-in-time recovery.</summary>
public sealed record RedisClusterHistory
{
    /// <summary>
    /// The last ten time ranges in which every second can be restored, oldest first. To see all, run slotwise backup
    /// list.
    /// </summary>
    [AtomicList]
    public IReadOnlyList<RestorableRange>? Ranges { get; init; }

    /// <summary>The last ten FLUSHALL or FLUSHDB commands, oldest first.</summary>
    [AtomicList]
    public IReadOnlyList<RecordedFlush>? Flushes { get; init; }
}

/// <summary>A time range in which every second can be restored.</summary>
public sealed record RestorableRange
{
    /// <summary>The start of the range: the first second that can be restored.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>
    /// The end of the range: the last second that can be restored. Absent while the range is still growing.
    /// </summary>
    public DateTimeOffset? To { get; init; }
}

/// <summary>A flush of at least one shard.</summary>
public sealed record RecordedFlush
{
    /// <summary>The time at which the archiver received the command.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The point in time to restore to undo the flush. Absent if the history has no such point.</summary>
    public DateTimeOffset? Before { get; init; }
}
