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

    public bool Contains(long second) => second >= From && second <= To;

    public bool Overlaps(OfferedSpan other) => other.From <= To && other.To >= From;

    public IEnumerable<OfferedSpan> Without(OfferedSpan other) => Overlaps(other)
        ? new[] { this with { To = other.From - 1 }, this with { From = other.To + 1 } }
            .Where(rest => rest.From <= rest.To)
        : [this];
}
