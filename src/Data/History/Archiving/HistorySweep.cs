using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>
/// Deletes files that no index has needed for an hour. The delay protects a restore that has just chosen its second.
/// Between sweeps, it checks that the current bases still exist.
/// </summary>
sealed class HistorySweep(ArchiveContext context, IndexWriter writer, ChainLedger chains, CancellationToken token)
{
    /// <summary>
    /// If this many files have expired (three days' worth), they are deleted without throttling. That only happens
    /// after the retention period was shortened.
    /// </summary>
    const int UnthrottledCount = 50_000;
    const int MaxDeletionsPerSweep = 5000;

    /// <summary>
    /// The number of deletions between two checks that a shard's RDB snapshot still exists. Deletions use most of the
    /// allowed request rate, so this leaves one check a minute.
    /// </summary>
    const int DeletionsPerCheck = 14;

    /// <summary>The delay before the first cleanup, so that a previous archiver can finish uploading.</summary>
    static readonly TimeSpan InitialDelay = TimeSpan.FromSeconds(10);

    static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(20);

    /// <summary>The history indexes at the previous cleanup. Files that they needed are kept for one more.</summary>
    List<HistoryIndex>? _before;

    DateTimeOffset _checkedAt;
    int _checks;

    public void Run()
    {
        var platform = context.Platform;
        for (var next = platform.Now + InitialDelay; !token.IsCancellationRequested; platform.Wait(InitialDelay, token))
        {
            var now = platform.Now;
            if (now >= next && !context.Problems.Has(ArchivePart.Store))
            {
                next = now + context.Limits.SweepInterval;
                var failure = TransferException.Catch(Sweep);
                context.Problems.Set(ArchivePart.Retention, ArchiveProblem.Of(failure));
                if (failure is { IsTransient: true })
                {
                    // The cleanup error was logged. Clear it, or an outage would be reported until the next cleanup.
                    context.Problems.Set(ArchivePart.Retention, null);
                }
            }
            else if (now - _checkedAt >= CheckInterval)
            {
                CheckNextBase(context.Store);
            }
        }
    }

    public void Sweep()
    {
        var run = writer.Index.Run;
        var others = StoredRun.ReadAll(context.Store, file => file.Owner == context.Owner && file.Run != run, token);
        writer.MergeRuns(others, token);

        // Old files are still deleted below, even if this audit finds that needed files are missing.
        using var throttled = new ThrottledStore(context);
        context.Problems.Set(ArchivePart.Files, Audit(throttled));
        if (others.Find(other => other.Index is null) is { Damage: { } damage })
        {
            throw new TransferException(
                damage.Reason, $"no old history is deleted until this index is repaired or removed: {damage.Message}");
        }

        List<HistoryIndex> indexes = [writer.Index, .. others.Select(other => other.Index!)];
        if (Interlocked.Exchange(ref _before, indexes) is not { } before)
        {
            return;
        }

        if (writer.Index.KeptFrom > 0)
        {
            DeleteUnneeded([.. indexes, .. before], throttled);
        }

        var dayAgo = context.Second - HistoryRetention.Day;
        throttled.AbortUploads(
            HistoryNames.OfData(context.Owner), name => HistoryNames.FindStamp(name) < dayAgo, token);
        ReplayedShardCache.RemoveAbandoned(throttled, context.Owner, context.Second, token);
    }

    ArchiveProblem? Audit(IStore store) =>
        TransferException.Catch(new HistoryAudit(context, store, writer, chains, token).Check)
            is { IsTransient: false } found
            ? ArchiveProblem.Of(found)
            : null;

    /// <summary>Checks that one shard's base exists, in rotation. All future seconds depend on it.</summary>
    void CheckNextBase(IStore store)
    {
        _checkedAt = context.Platform.Now;
        var bases = writer.Index.Chains.SelectMany(chain => chain.Bases.TakeLast(1)).ToList();
        var isMissing = false;
        if (bases is not [] && bases[_checks++ % bases.Count] is var next)
        {
            TransferException.Catch(
                () => isMissing = !store.List(next.File, token).Contains(new(next.File, next.Bytes)));
        }

        if (isMissing && Audit(context.Store) is { } problem)
        {
            context.Problems.Set(ArchivePart.Files, problem);
        }
    }

    void DeleteUnneeded(List<HistoryIndex> indexes, ThrottledStore throttled)
    {
        // Stop listing at the hour of the retention cutoff: all later files are needed, and there may be millions.
        var kept = HistoryNames.OfHour(context.Owner, indexes.Max(index => index.KeptFrom));
        var unneeded = throttled.List(HistoryNames.OfData(context.Owner), token)
            .TakeWhile(file => !context.Store.ListsByName || string.CompareOrdinal(file.Name, kept) < 0)
            .Where(file => IsUnneeded(file.Name))
            .Take(UnthrottledCount)
            .OrderByDescending(file => file.Size)
            .ToList();
        var isThrottled = unneeded.Count < UnthrottledCount;
        var store = isThrottled ? throttled : context.Store;
        var limit = isThrottled ? MaxDeletionsPerSweep : UnthrottledCount;
        foreach (var files in unneeded.Take(limit).Chunk(DeletionsPerCheck))
        {
            Array.ForEach(files, file => store.Delete(file.Name, token));
            if (isThrottled)
            {
                CheckNextBase(throttled);
            }
        }

        bool IsUnneeded(string name) =>
            HistoryNames.FindStamp(name) is { } stamp && !indexes.Exists(index => HistoryRetention.Needs(index, stamp));
    }
}
