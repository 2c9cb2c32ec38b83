using Slotwise.Data.Catalogue;

namespace Slotwise.Data.History.Format;

/// <summary>Which seconds stay, and which files they need.</summary>
static class HistoryRetention
{
    public const int Day = 24 * HistoryNames.Hour;

    /// <summary>Each gap adds a span, and an index has to fit into the memory of archivers and Jobs.</summary>
    public const int MostSpans = 50_000;

    /// <summary>A loss may take some seconds, and the first of them is the one to hold.</summary>
    const int OneFallWithin = 60;

    /// <summary>Restorable seconds are counted, so neither an outage nor a wrong clock uses the days up.</summary>
    public static HistoryIndex Apply(HistoryIndex index, BackupOwner owner, ArchiveOrders orders)
    {
        var left = Math.Max(1L, orders.Days ?? ArchiveOrders.DefaultDays) * Day;
        var keptFrom = index.KeptFrom;
        foreach (var range in index.ListRanges().Where(range => range.To <= index.At).Reverse())
        {
            if (range.To - range.From >= left)
            {
                // In whole hours, so that the status of a settled cluster seldom changes.
                var oldest = range.To - left;
                keptFrom = Math.Max(keptFrom, oldest - (oldest % HistoryNames.Hour));
                break;
            }

            left -= range.To - range.From + 1;
        }

        var held = index.Held.ExceptBy(orders.Released ?? [], one => one.IdIn(owner));
        return ThinOut(DropExpired(index with { KeptFrom = keptFrom, Held = [.. held] }));
    }

    public static HistoryIndex DropExpired(HistoryIndex index)
    {
        var recent =
            from span in index.Spans
            where span.To >= index.KeptFrom
            select span with { From = Math.Max(span.From, index.KeptFrom) };
        var held =
            from one in index.Held
            from span in index.Spans
            where span.Contains(one.Second)
            select span with { From = one.Second, To = one.Second };
        var spans = OfferedSpan.Join(recent.Concat(held));
        return index with
        {
            Spans = spans,
            Broken = [.. index.Broken.Where(broken => broken.To >= index.KeptFrom || spans.Exists(broken.Overlaps))],
            Missed = [.. index.Missed.Where(note => note.Second >= index.KeptFrom)],
            Flushes = [.. index.Flushes.Where(flush => flush.At >= index.KeptFrom)],
        };
    }

    /// <summary>Whether an offered second, or one that is yet to come, may need the files with a stamp.</summary>
    public static bool Needs(HistoryIndex index, long stamp) =>
        stamp >= index.KeptFrom
        || index.Spans.Any(span => stamp >= span.Since && stamp <= span.To + SegmentNotes.LongestDelay)
        || index.Chains.Any(chain => chain.Bases.Any(one => stamp >= one.Since));

    public static IReadOnlyList<HeldSecond> HoldBeforeFalls(
        IReadOnlyList<HeldSecond> held, ArchivedSecond? before, IEnumerable<ArchivedSecond> seconds)
    {
        foreach (var second in seconds)
        {
            if (before is not null && IsFall(before, second))
            {
                held = Limit(held.Append(new HeldSecond(before.Second, before.Run, before.CountKeys())));
            }

            before = second;
        }

        return held;
    }

    /// <summary>The fullest and the newest, however often a cache empties.</summary>
    public static IReadOnlyList<HeldSecond> Limit(IEnumerable<HeldSecond> held)
    {
        var all = held.DistinctBy(one => one.Second).OrderByDescending(one => one.Second).ToList();
        var fullest = all.MaxBy(one => one.Keys);
        var newest = all.Where(one => all[0].Second - one.Second <= OneFallWithin).MaxBy(one => one.Keys);
        return [.. all.Where(one => one == fullest || one == newest).Reverse()];
    }

    /// <summary>Where spans are too many, the shortest of the older half go.</summary>
    static HistoryIndex ThinOut(HistoryIndex index)
    {
        if (index.Spans.Count <= MostSpans)
        {
            return index;
        }

        var dropped = index.Spans.OrderBy(span => span.To).SkipLast(MostSpans / 2)
            .Where(span => !index.Held.Any(held => span.Contains(held.Second)))
            .OrderBy(span => span.To - span.From)
            .Take(index.Spans.Count - MostSpans);
        return index with { Spans = [.. index.Spans.Except(dropped)] };
    }

    static bool IsFall(ArchivedSecond before, ArchivedSecond after)
    {
        // Keys that leave through an open slot are not lost.
        var emptied =
            from old in before.Shards
            join now in after.Shards on old.Cut.Slots equals now.Cut.Slots
            where old.Cut.Keys >= Spared.LeastOfShard && !old.Cut.Slots.IsEmpty
            where Spared.IsSharpFall(old.Cut.Keys, now.Cut.Keys)
            where after.Shards.All(shard => !shard.Cut.Arriving.Overlaps(old.Cut.Slots))
            select old;
        return Spared.IsSharpFall(before.CountKeys(), after.CountKeys()) || emptied.Any();
    }
}

/// <summary>See <see cref="HistoryHold"/>.</summary>
sealed record HeldSecond(long Second, string Run, long Keys)
{
    public string IdIn(BackupOwner owner) => HistoryNames.OfMoment(owner, Second, Run);
}
