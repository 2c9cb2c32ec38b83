namespace Slotwise.Data.History.Format;

/// <summary>Restorable seconds, with both ends.</summary>
/// <param name="Since">They need no file with an earlier stamp. It is a full hour, so that spans are few.</param>
sealed record OfferedSpan(long From, long To, long Since)
{
    public static OfferedSpan Of(ArchivedSecond second)
    {
        var since = second.Shards.Min(shard => shard.Base.Since);
        return new OfferedSpan(second.Second, second.Second, since - (since % HistoryNames.Hour));
    }

    /// <summary>Joins those that touch, and need the same files.</summary>
    public static List<OfferedSpan> Join(IEnumerable<OfferedSpan> spans)
    {
        var joined = new List<OfferedSpan>();
        foreach (var span in spans.OrderBy(span => span.Since).ThenBy(span => span.From))
        {
            if (joined is [.., var last] && last.Since == span.Since && span.From <= last.To + 1)
            {
                joined[^1] = last with { To = Math.Max(last.To, span.To) };
            }
            else
            {
                joined.Add(span);
            }
        }

        return joined;
    }

    /// <summary>The pieces of the spans, by the start of their hour.</summary>
    public static ILookup<long, OfferedSpan> SplitByHour(IEnumerable<OfferedSpan> spans)
    {
        const int Hour = HistoryNames.Hour;
        var pieces =
            from span in spans
            from start in Enumerable.Sequence(span.From / Hour * Hour, span.To, Hour)
            select span with { From = Math.Max(span.From, start), To = Math.Min(span.To, start + Hour - 1) };
        return pieces.ToLookup(piece => piece.From / Hour * Hour);
    }

    public bool Contains(long second) => second >= From && second <= To;

    public bool Overlaps(OfferedSpan other) => other.From <= To && other.To >= From;

    public IEnumerable<OfferedSpan> Without(OfferedSpan other) => Overlaps(other)
        ? new[] { this with { To = other.From - 1 }, this with { From = other.To + 1 } }
            .Where(rest => rest.From <= rest.To)
        : [this];
}
