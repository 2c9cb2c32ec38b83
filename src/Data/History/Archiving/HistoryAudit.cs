using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>
/// Detects files that were deleted externally at either end of the history, and marks their seconds as broken. An
/// incorrect store listing causes new bases, but never deletes a file.
/// </summary>
/// <param name="store">The throttled store for routine checks. A search after a missing file bypasses it.</param>
sealed class HistoryAudit(
    ArchiveContext context, IStore store, IndexWriter writer, ChainLedger chains, CancellationToken token)
{
    readonly HistoryFiles _throttled = new(store, context.Owner, token) { ParallelListings = 1 };
    readonly HistoryFiles _unthrottled = new(context.Store, context.Owner, token);

    /// <summary>Checks that the files of the oldest and newest seconds exist, and throws on new damage.</summary>
    public void Check()
    {
        var repaired = writer.Index.Broken.Where(IsRepaired).ToList();
        if (repaired is not [])
        {
            writer.SetBroken(writer.Index.Broken.Except(repaired), token);
        }

        var ofNewest = CheckNewest();
        var ofOldest = CheckOldest();
        if ((ofNewest ?? ofOldest) is { } damage)
        {
            throw new TransferException(
                damage.Reason,
                $"some times are no longer listed: check what deletes files in the store; {damage.Message}");
        }
    }

    static TransferException? FindDamage(Action check)
    {
        try
        {
            check();
            return null;
        }
        catch (TransferException error) when (error.Reason == Failure.BadFile || error.IsArchived)
        {
            return error;
        }
    }

    static TransferException? FindDamage(HistoryFiles files, long second) => FindDamage(() =>
    {
        var (segment, found) = files.FindSecond(second, run: null);
        files.ListRequiredSegments([.. found.Shards.Select(shard => shard.Base)], segment);
    });

    /// <summary>
    /// Checks that the newest RDB snapshots and the stream files since then exist. If one is lost, new snapshots are
    /// forced, because no future second could be restored either.
    /// </summary>
    TransferException? CheckNewest()
    {
        var index = writer.Index;
        var bases = index.Chains.SelectMany(chain => chain.Bases.TakeLast(1)).ToList();
        if (bases is [] || FindDamage(() => _throttled.ListRequiredSegments(bases, index.Last)) is not { } damage)
        {
            return null;
        }

        chains.Change(chain => chain with { Bases = [] });
        var now = context.Second;
        var newestFirst =
            from range in writer.Index.ListUnbroken().AsEnumerable().Reverse()
            where range.From <= now
            from second in Enumerable.Sequence(range.To, range.From, -1)
            select second;
        MarkBroken(FindLastBroken(newestFirst) ?? now, now);
        return damage;
    }

    /// <summary>Checks the oldest second, whose files a bucket's lifecycle rule would delete first.</summary>
    TransferException? CheckOldest()
    {
        var ranges = writer.Index.Expand(second: 0).ListUnbroken();
        if (ranges is not [var oldest, ..] || FindDamage(_throttled, oldest.From) is not { } damage)
        {
            return null;
        }

        var oldestFirst = ranges.SelectMany(range => Enumerable.Sequence(range.From, range.To, 1));
        MarkBroken(oldest.From, FindLastBroken(oldestFirst) ?? oldest.From);
        return damage;
    }

    /// <summary>
    /// Finds the last of the leading seconds, in the given order, that cannot be restored because files are missing. It
    /// uses exponential and then binary search, and returns null if the first second is intact.
    /// </summary>
    long? FindLastBroken(IEnumerable<long> seconds)
    {
        var broken = -1;
        var intact = seconds.Count();
        while (broken + 1 < intact)
        {
            var next = Math.Min(2 * (broken + 1), (broken + intact) / 2);
            if (FindDamage(_unthrottled, seconds.ElementAt(next)) is null)
            {
                intact = next;
            }
            else
            {
                broken = next;
            }
        }

        return broken < 0 ? null : seconds.ElementAt(broken);
    }

    void MarkBroken(long from, long to) => writer.SetBroken([.. writer.Index.Broken, new(from, to, Since: 0)], token);

    bool IsRepaired(RestorableSpan broken) =>
        writer.Index.Expand(second: 0).ListRanges().FindAll(broken.Overlaps) is [var first, ..] and [.., var last]
        && FindDamage(_throttled, Math.Max(broken.From, first.From)) is null
        && FindDamage(_throttled, Math.Min(broken.To, last.To)) is null;
}
