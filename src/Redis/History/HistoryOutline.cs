namespace Slotwise.Redis;

/// <summary>What a store has of a history. Times are whole seconds, and lists begin with the oldest.</summary>
public sealed record HistoryOutline(
    IReadOnlyList<HistoryRange> Ranges,
    IReadOnlyList<HistoryGap> Gaps,
    IReadOnlyList<HistoryFlush> Flushes,
    IReadOnlyList<HistoryHold> Held)
{
    public static HistoryOutline Empty { get; } = new([], [], [], []);

    /// <summary>The restorable second that was stored last.</summary>
    public DateTimeOffset? ArchivedUntil { get; init; }
}

/// <summary>Seconds that can be restored, with both ends.</summary>
public sealed record HistoryRange(DateTimeOffset From, DateTimeOffset To);

/// <summary>The seconds between two ranges.</summary>
public sealed record HistoryGap(DateTimeOffset From, DateTimeOffset To, string Cause);

/// <param name="At">When the archiver received a FLUSHALL or FLUSHDB.</param>
/// <param name="Before">A restorable second that precedes it in the stream.</param>
public sealed record HistoryFlush(DateTimeOffset At, DateTimeOffset? Before);

/// <summary>The last second before a loss of keys. It outlasts retention.</summary>
public sealed record HistoryHold(string Id, DateTimeOffset At, long Keys);
