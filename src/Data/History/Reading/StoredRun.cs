using Polly;
using Polly.Retry;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Reading;

/// <summary>What one archiver run has stored: its newest index, updated with the segments written after it.</summary>
/// <param name="Files">The run's index files, newest last.</param>
/// <param name="Index">The index, or null if it cannot be read.</param>
/// <param name="Damage">Why there is no index, or why it ends before the run's last segment.</param>
sealed record StoredRun(IReadOnlyList<ListedIndex> Files, HistoryIndex? Index, TransferException? Damage)
{
    const int Attempts = 3;

    public BackupOwner Owner => Files[0].Owner;

    public static List<StoredRun> ReadAll(IStore store, Func<ListedIndex, bool> isWanted, CancellationToken token)
    {
        var runs = ListRuns();
        var pipeline = new ResiliencePipelineBuilder()
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder()
                    .Handle<TransferException>(error => error.Reason == Failure.StoreRefused),
                MaxRetryAttempts = Attempts - 1,
                Delay = TimeSpan.Zero,

                // List the index files again, as an archiver may have replaced one. A failed listing is not retried.
                OnRetry = _ =>
                {
                    runs = ListRuns();
                    return ValueTask.CompletedTask;
                },
            })
            .Build();
        return pipeline.Execute(() => runs.Select(files => Read(store, [.. files], token)).ToList());

        ILookup<(BackupOwner, string), ListedIndex> ListRuns() => store.List(HistoryNames.Indexes, token)
            .Select(HistoryNames.ParseIndex).OfType<ListedIndex>()
            .Where(isWanted)
            .OrderBy(file => file.Number)
            .ToLookup(file => (file.Owner, file.Run));
    }

    /// <summary>Merges all indexes into that of the run that wrote last. Returns null if there is none.</summary>
    public static HistoryIndex? Merge(IEnumerable<StoredRun> runs) => runs
        .Select(run => run.Index).OfType<HistoryIndex>()
        .OrderByDescending(index => index.Last.Stamp).ThenByDescending(index => index.At)
        .Aggregate(default(HistoryIndex), (all, index) => all?.Merge(index) ?? index);

    static StoredRun Read(IStore store, ListedIndex[] files, CancellationToken token)
    {
        var (file, owner, run, _) = files[^1];
        var history = new HistoryFiles(store, owner, token);
        HistoryIndex? index = null;
        try
        {
            using var stored = store.Read(file, token);
            index = HistoryDocument.Read(stored, HistoryFormatJson.Default.HistoryIndex, file.Name);
            var later = history.ListSegments(index.At, index.At + HistoryIndex.ValidFor)
                .FindAll(segment => segment.Id.Run == run && segment.Id.Stamp > index.Last.Stamp);
            var read = Workers.RunAsync(later, Workers.MaxReaders, TryReadMetadata, token).Await();
            foreach (var (segment, (metadata, failure)) in later.Zip(read))
            {
                index = segment.Previous == index.Last
                    ? index.With(segment.Id, metadata ?? throw failure!)
                    : throw history.Missing(segment.Previous);
            }

            return new StoredRun(files, index, Damage: null);
        }
        catch (TransferException error) when (error.Reason == Failure.BadFile || error.IsArchived)
        {
            return new StoredRun(files, index, error);
        }

        (SegmentMetadata?, TransferException?) TryReadMetadata(ListedSegment segment, CancellationToken stop)
        {
            SegmentMetadata? metadata = null;
            var failure = TransferException.Catch(() => metadata = SegmentFile.ReadMetadata(store, segment.File, stop));
            return (metadata, failure);
        }
    }
}
