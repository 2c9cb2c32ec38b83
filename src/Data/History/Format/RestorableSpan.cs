namespace Slotwise.Data.History.Format;

/// <summary>An inclusive range of restorable seconds.</summary>
/// <param name="Since">The timestamp of the oldest file they need, rounded down to the hour to keep spans few.</param>
sealed record RestorableSpan(long From, long To, long Since)
{
    public static RestorableSpan Of(ArchivedSecond second)
    {
        var since = second.Shards.Min(shard => shard.Base.Since);
        return new RestorableSpan(second.Second, second.Second, since - (since % HistoryNames.Hour));
    }

    /// <summary>Merges spans that overlap or are adjacent, and that need the same files.</summary>
    public static List<RestorableSpan> Join(IEnumerable<RestorableSpan> spans)
    {
        var joined = new List<RestorableSpan>();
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

    /// <summary>Splits the spans at hour boundaries, and groups the pieces by the start of their hour.</summary>
    public static ILookup<long, RestorableSpan> SplitByHour(IEnumerable<RestorableSpan> spans)
    {
        const int Hour = HistoryNames.Hour;
        var pieces =
            from span in spans
            from start in Enumerable.Sequence(span.From / Hour * Hour, span.To, Hour)
            select span with { From = Math.Max(span.From, start), To = Math.Min(span.To, start + Hour - 1) };
        return pieces.ToLookup(piece => piece.From / Hour * Hour);
    }

    public bool Contains(long second) => second >= From && second <= To;

    public bool Overlaps(RestorableSpan other) => other.From <= To && other.To >= From;

    public IEnumerable<RestorableSpan> Without(RestorableSpan other) => Overlaps(other)
        ? new[] { this with { To = other.From - 1 }, this with { From = other.To + 1 } }
            .Where(rest => rest.From <= rest.To)
        : [this];
}
