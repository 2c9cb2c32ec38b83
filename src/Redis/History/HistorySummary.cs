namespace Slotwise.Redis;

/// <summary>Summarizes an archived history. Times are whole seconds, and lists are sorted oldest first.</summary>
public sealed record HistorySummary(
    IReadOnlyList<HistoryRange> Ranges,
    IReadOnlyList<HistoryGap> Gaps,
    IReadOnlyList<HistoryFlush> Flushes,
    IReadOnlyList<HistoryHold> Held)
{
    public static HistorySummary Empty { get; } = new([], [], [], []);

    /// <summary>The most recently archived second that a point-in-time restore can reach.</summary>
    public DateTimeOffset? ArchivedUntil { get; init; }

    /// <summary>
    /// A restore point with each slot's newest data; null unless some slots are archived further than the last second
    /// that is restorable for all.
    /// </summary>
    public MixedRestorePoint? Mixed { get; init; }
}

/// <summary>
/// A restore point that takes each slot's newest archived data, although the slots are archived up to different times.
/// It recovers writes after the last second that is archived for all slots.
/// </summary>
/// <param name="OlderSlots">The slots that are more than two seconds older than <paramref name="At"/>.</param>
public sealed record MixedRestorePoint(string Id, DateTimeOffset At, string OlderSlots, DateTimeOffset OldestAt)
{
    const int MaxRanges = 8;

    public string Describe()
    {
        var ranges = OlderSlots.Split(',');
        var shown = string.Join(',', ranges.Take(MaxRanges)) + (ranges.Length > MaxRanges ? " and more" : "");
        var slots = OlderSlots is "" ? "some slots" : $"slots {shown}";
        return $"{slots} may lack writes after {HistoryTime.Format(OldestAt)}";
    }
}

/// <summary>An inclusive range of seconds that can be restored.</summary>
public sealed record HistoryRange(DateTimeOffset From, DateTimeOffset To);

/// <summary>The seconds between two ranges.</summary>
public sealed record HistoryGap(DateTimeOffset From, DateTimeOffset To, string Cause);

/// <param name="At">When the archiver received a FLUSHALL or FLUSHDB.</param>
/// <param name="Before">A restorable second that precedes it in the stream.</param>
public sealed record HistoryFlush(DateTimeOffset At, DateTimeOffset? Before);

/// <summary>The last restorable second before the cluster lost keys. Retention does not delete it.</summary>
public sealed record HistoryHold(string Id, DateTimeOffset At, long Keys);
