using Slotwise.Data.Catalogue;

namespace Slotwise.Data.History.Format;

/// <summary>Decides which seconds stay restorable, and which files they need.</summary>
static class HistoryRetention
{
    public const int Day = 24 * HistoryNames.Hour;

    /// <summary>Limits the index, which must fit into the memory of archivers and Jobs. Each gap adds a span.</summary>
    public const int MaxSpans = 50_000;

    /// <summary>
    /// Losses of keys within this many seconds count as one, so only the second before them is exempt from retention.
    /// </summary>
    const int OneLossWithin = 60;

    public static HistoryIndex Apply(HistoryIndex index, BackupOwner owner, ArchiveOrders orders)
    {
        var held = index.Held.ExceptBy(orders.Released ?? [], one => one.IdIn(owner));
        var packed = MoveSurplusToBitmaps(index with { Held = [.. held] });
        var oldest = FindOldestHour(packed, Math.Max(1L, orders.Days ?? ArchiveOrders.DefaultDays) * Day);
        return DropExpired(packed with { KeptFrom = Math.Max(index.KeptFrom, oldest) });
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
        var spans = RestorableSpan.Join(recent.Concat(held));
        return index with
        {
            Spans = spans,
            Packed = [.. index.Packed.Where(hour => hour.Start >= index.KeptFrom)],
            Broken = [.. index.Broken.Where(broken => broken.To >= index.KeptFrom || spans.Exists(broken.Overlaps))],
            Missed = [.. index.Missed.Where(missed => missed.Second >= index.KeptFrom)],
            Flushes = [.. index.Flushes.Where(flush => flush.At >= index.KeptFrom)],
        };
    }

    /// <summary>Whether a restorable or future second may need the files with the given timestamp.</summary>
    public static bool Needs(HistoryIndex index, long stamp) =>
        stamp >= index.KeptFrom
        || index.Spans.Any(span => stamp >= span.Since && stamp <= span.To + SegmentMetadata.MaxDelay)
        || index.Packed.Any(hour => stamp >= hour.Since)
        || index.Chains.Any(chain => chain.Bases.Any(one => stamp >= one.Since));

    public static IReadOnlyList<HeldSecond> HoldBeforeLosses(
        IReadOnlyList<HeldSecond> held, ArchivedSecond? before, IEnumerable<ArchivedSecond> seconds)
    {
        foreach (var second in seconds)
        {
            if (before is not null && IsKeyLoss(before, second))
            {
                held = Limit(held.Append(new HeldSecond(before.Second, before.Run, before.CountKeys())));
            }

            before = second;
        }

        return held;
    }

    /// <summary>
    /// Limits the seconds that are kept because a loss of keys followed them to two: the one with the most keys and the
    /// newest. A cache that is emptied regularly would otherwise accumulate them.
    /// </summary>
    public static IReadOnlyList<HeldSecond> Limit(IEnumerable<HeldSecond> held)
    {
        var all = held.DistinctBy(one => one.Second).OrderByDescending(one => one.Second).ToList();
        var fullest = all.MaxBy(one => one.Keys);
        var newest = all.Where(one => all[0].Second - one.Second <= OneLossWithin).MaxBy(one => one.Keys);
        return [.. all.Where(one => one == fullest || one == newest).Reverse()];
    }

    /// <summary>
    /// Returns the start of the oldest hour to keep. Only restorable seconds count, so neither an outage nor a wrong
    /// clock uses up the retention period. Rounding to hours keeps a stable cluster's status from changing often.
    /// </summary>
    static long FindOldestHour(HistoryIndex index, long seconds)
    {
        var listed = RestorableSpan.SplitByHour(index.ListRanges().Where(range => range.To <= index.At))
            .Select(hour => (Start: hour.Key, Count: hour.Sum(span => span.To - span.From + 1)));
        var packed = index.Packed.Where(hour => hour.Start <= index.At)
            .Select(hour => (hour.Start, Count: (long)hour.CountSeconds()));
        foreach (var (start, count) in listed.Concat(packed).OrderByDescending(hour => hour.Start))
        {
            seconds -= count;
            if (seconds < 0)
            {
                return start;
            }
        }

        return 0;
    }

    /// <summary>If there are too many spans, converts the shortest of the older half into hourly bitmaps.</summary>
    static HistoryIndex MoveSurplusToBitmaps(HistoryIndex index)
    {
        var surplus = index.Spans.OrderBy(span => span.To).SkipLast(MaxSpans / 2)
            .Where(span => !index.Held.Any(held => span.Contains(held.Second)))
            .OrderBy(span => span.To - span.From)
            .Take(index.Spans.Count - MaxSpans)
            .ToList();
        var listed = index.Spans.Except(surplus).ToList();
        return index with { Spans = listed, Packed = HourBitmap.Build(index.Packed, surplus, listed) };
    }

    static bool IsKeyLoss(ArchivedSecond before, ArchivedSecond after)
    {
        // Find the shards whose key count fell sharply, except those whose keys are migrating to another shard.
        var emptied =
            from old in before.Shards
            join now in after.Shards on old.Cut.Slots equals now.Cut.Slots
            where old.Cut.Keys >= ProtectedBackups.MinShardKeys && !old.Cut.Slots.IsEmpty
            where ProtectedBackups.IsSharpDrop(old.Cut.Keys, now.Cut.Keys)
            where after.Shards.All(shard => !shard.Cut.Arriving.Overlaps(old.Cut.Slots))
            select old;
        return ProtectedBackups.IsSharpDrop(before.CountKeys(), after.CountKeys()) || emptied.Any();
    }
}

/// <summary>The last second before a loss of keys, exempt from retention. See <see cref="HistoryHold"/>.</summary>
sealed record HeldSecond(long Second, string Run, long Keys)
{
    public string IdIn(BackupOwner owner) => HistoryNames.OfMoment(owner, Second, Run);
}
