using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Reading;

/// <summary>Lists and opens the histories in a store. It needs neither Kubernetes nor the encryption key.</summary>
public sealed class HistoryCatalogue(IStore store, CancellationToken token)
{
    public static bool IsMomentId(string text) => HistoryNames.ParseMoment(text) is not null;

    /// <param name="cluster">A cluster name or history ID, or null for all.</param>
    /// <param name="onBroken">Called for each damaged file because of which seconds may be missing.</param>
    /// <param name="near">The ranges around this time are complete, even if a history has too many to list.</param>
    public IReadOnlyList<ClusterHistory> List(
        string? cluster, Action<TransferException> onBroken, DateTimeOffset? near = null)
    {
        var runs = StoredRun.ReadAll(store, file => IsRequested(file.Owner), token);
        runs.Select(run => run.Damage).OfType<TransferException>().ToList().ForEach(onBroken);
        return
        [
            .. from run in runs
               group run by run.Owner into own
               let index = StoredRun.Merge(own)
               where index is not null
               orderby own.Key.CreatedAt
               select Describe(own.Key, index.Expand(near?.ToUnixTimeSeconds() ?? 0)),
        ];

        bool IsRequested(BackupOwner owner) =>
            cluster is null || cluster == owner.Name || cluster == HistoryNames.IdOf(owner);
    }

    /// <summary>Opens exactly the given second, or throws. It never falls back to a nearby second.</summary>
    /// <param name="cluster">A cluster name or history ID, or null if the store has only one cluster's history.</param>
    /// <param name="ns">The namespace of that cluster, or null for any.</param>
    /// <param name="own">The cluster to prefer if its history has that second.</param>
    public HistoryMoment Find(DateTimeOffset time, string? cluster = null, string? ns = null, BackupOwner? own = null)
    {
        TransferException? damage = null;
        var histories = List(cluster, error => damage ??= error, time)
            .Where(history => history.Namespace == (ns ?? history.Namespace) && history.Outline.Ranges.Count > 0)
            .ToList();
        if (histories is [])
        {
            throw damage ?? new TransferException(
                Failure.NoSuchBackup,
                $"{store.Location} has no history{(cluster is null ? "" : $" of {cluster}")}"
                + $"{(ns is null ? "" : $" in namespace {ns}")}: check the prefix and spec.backup.continuous, and see "
                + "slotwise backup list");
        }

        var choice = new MomentChoice(histories, own, damage) { FindMixed = FindMixed };
        var (chosen, at) = choice.ChooseAt(time, DateTimeOffset.UtcNow);
        return Open(chosen, at.ToUnixTimeSeconds(), run: null);
    }

    /// <summary>Opens a second by ID. It ignores retention, so a restore can continue while its files exist.</summary>
    public HistoryMoment FindById(string id)
    {
        TransferException? damage = null;
        if (HistoryNames.ParseMoment(id) is not var (owner, second, run, isMixed)
            || List(HistoryNames.IdOf(owner), error => damage ??= error) is not [var history])
        {
            throw damage ?? new TransferException(
                Failure.NoSuchBackup, $"{store.Location} has no {id}: check the prefix, and see slotwise backup list");
        }

        return isMixed
            ? Open(history, new HistoryFiles(store, owner, token).ReadMixed(new SegmentId(second, run)))
            : Open(history, second, run);
    }

    /// <summary>
    /// Checks that the files of the oldest and the newest second exist, without downloading their data. Returns the
    /// problem, or null if there is none.
    /// </summary>
    public string? FindMissingFiles(ClusterHistory history) => (
        from time in history.Outline.Ranges.TakeLast(1).Select(range => range.To)
            .Concat(history.Outline.Ranges.Take(1).Select(range => range.From))
        let failure = TransferException.Catch(() => Trace(Open(history, time.ToUnixTimeSeconds(), run: null)))
        where failure is { Reason: Failure.BadFile }
        select $"{HistoryTime.Format(time)} cannot be restored, as {failure.Message}").FirstOrDefault();

    static ClusterHistory Describe(BackupOwner owner, HistoryIndex index) =>
        new(HistoryNames.IdOf(owner), index.Namespace, owner, index.KeyCheck is not null, index.Outline(owner))
        {
            NewestKeys = index.Newest?.CountKeys() ?? 0,
            NewestId = index.Newest is { } newest ? HistoryNames.OfMoment(owner, newest.Second, newest.Run) : null,
            NewestWrites = index.Newest?.Writes,
            RestoredFrom = index.RestoredFrom,
            Mixed = index.FindMixed(),
            Spans = index.Spans,
        };

    void Trace(HistoryMoment moment) => moment.ListRequiredSegments(moment.Second.Shards, token);

    /// <summary>
    /// Finds a restore point with each slot's newest state up to a time, to suggest in an error message. Returns null
    /// if there is none or the search fails.
    /// </summary>
    MixedRestorePoint? FindMixed(ClusterHistory history, DateTimeOffset time)
    {
        MixedMoment? mixed = null;
        var files = new HistoryFiles(store, history.Owner, token);
        TransferException.Catch(() => mixed = files.FindMixed(time.ToUnixTimeSeconds()));
        return mixed?.Describe(history.Owner);
    }

    HistoryMoment Open(ClusterHistory history, MixedMoment mixed) =>
        new(store, history, mixed.Segment, mixed.Join()) { Mix = mixed.Describe(history.Owner) };

    HistoryMoment Open(ClusterHistory history, long second, string? run)
    {
        var (segment, found) = new HistoryFiles(store, history.Owner, token).FindSecond(second, run);
        return new HistoryMoment(store, history, segment, found);
    }
}

/// <param name="Id">The history ID, which distinguishes clusters of the same name.</param>
/// <param name="Encrypted">Whether its newest part is encrypted.</param>
public sealed record ClusterHistory(
    string Id, string Namespace, BackupOwner Owner, bool Encrypted, HistorySummary Outline)
{
    /// <summary>The cluster's number of keys at the newest second that is restorable for all shards.</summary>
    public long NewestKeys { get; init; }

    public DataOrigin? RestoredFrom { get; init; }

    internal string? NewestId { get; init; }

    internal string? NewestWrites { get; init; }

    internal MixedMoment? Mixed { get; init; }

    /// <summary>
    /// The index's unpacked ranges of restorable seconds, even those for which a file was found missing. A restore
    /// checks again, as the file may be back.
    /// </summary>
    internal IReadOnlyList<RestorableSpan> Spans { get; init; } = [];
}
