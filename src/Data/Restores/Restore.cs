using System.IO.Hashing;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores;

/// <summary>
/// Fills a new cluster, once. Every master has a <see cref="RestoreMark"/> from before its first key until after the
/// last. So keys without a mark are never written to, and half a restore goes on only with its own source.
/// </summary>
public sealed class Restore(Import import, RestoreSource origin)
{
    /// <summary>Begins the source in a mark where the user has named the backup or the second.</summary>
    const string ById = "id=";

    /// <summary>Follows the source in a mark where only some of its keys are chosen.</summary>
    const string WithChoice = "+choice-";

    const string StartEmpty = "spec.restoreFrom.startEmptyIfNoBackup";

    /// <summary>
    /// The source that this process has begun to write. A master may fail while the marks are removed.
    /// </summary>
    string? _begun;

    /// <summary>The backup that the id has led to.</summary>
    public Manifest? Found { get; private set; }

    /// <summary>See <see cref="BackupCatalogue.WarnOfFuller"/>.</summary>
    public string? Fuller { get; private set; }

    /// <summary>The second that the time has led to.</summary>
    public HistoryMoment? Moment { get; private set; }

    /// <summary>See <see cref="HistorySearch.DescribeNewer"/>.</summary>
    public string? NewerHistory { get; private set; }

    /// <summary>The cluster's name, if it may stay empty where the store has no backup.</summary>
    public string? MayStartEmptyAs { get; init; }

    public bool HasStartedEmpty { get; private set; }

    IStore Store => origin.Store;

    string? Id => origin.Id;

    string? Cluster => origin.Cluster;

    /// <returns>Null if the cluster was left alone: it has keys of its own, or starts empty.</returns>
    public Task<ImportResult?> RunAsync(CancellationToken token) =>
        Workers.RetryAsync(() => TryAsync(token), import.Progress, token);

    async Task<ImportResult?> TryAsync(CancellationToken token)
    {
        var (hasKeys, begun) = await LookAsync(token);
        if (hasKeys && begun is null)
        {
            return null;
        }

        var half = hasKeys ? begun : null;
        var history = new HistorySearch(origin, token);
        Moment = FindMoment(history, half?.Split(WithChoice)[0]);
        var id = Moment is null ? Id : null;
        var backup = Found = id is null ? null : FindBackup(id, half, begun is null, token);
        HasStartedEmpty = id is not null && backup is null;
        if (HasStartedEmpty)
        {
            return null;
        }

        Fuller = backup is null ? null : new BackupCatalogue(Store, token).WarnOfFuller(backup);
        NewerHistory = id == BackupCatalogue.Latest ? history.DescribeNewer(backup) : null;
        using var input = new InputFiles(origin.Key, import.Progress, token);
        using var replayed = Moment is null ? null : origin.Replay(Moment, SlotSet.Full, import.Progress, token);
        var opened = replayed?.Files ?? origin.Open(input, backup, token);
        var files = await import.CheckAsync(opened, isNewCluster: true, token);
        var source = (Moment?.Id ?? RestoreSource.NameOf(backup, files)) + DescribeChoice();

        // Again, as the check may have taken an hour.
        (hasKeys, begun) = await LookAsync(token);
        if (hasKeys && begun != source && begun != ById + source)
        {
            return begun is null ? null : throw new TransferException(
                Failure.SourceChanged,
                $"the cluster holds a part of {begun}, and {source} is another source: put spec.restoreFrom back, or "
                + "restore into a cluster of another name");
        }

        _begun = origin.Time is not null || Id is not (null or BackupCatalogue.Latest) ? ById + source : source;
        var result = await WriteAsync(files, new RestoreMark(_begun, 0, files.Keys, 0, files.Bytes, 0), token);
        var why = backup?.WhyInconsistent is { } cause ? $", as {cause}" : "";
        string?[] warnings =
        [
            backup is { Consistent: false } ? $"its shards are of different moments{why}" : null,
            origin.WantsNewestSecond ? NewerHistory : null,
        ];
        return result with { Warnings = [.. result.Warnings, .. warnings.OfType<string>()] };
    }

    /// <summary>Half a restore must not go on with another database, or other patterns.</summary>
    string DescribeChoice()
    {
        var choice = import.Choice;
        var text = string.Join('\0', choice.Patterns.Order(StringComparer.Ordinal).Prepend($"{choice.Database ?? 0}"));
        return text == "0" ? "" : $"{WithChoice}{XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text)):x16}";
    }

    /// <summary>Half a restore keeps its second, though the history grows and retention moves on.</summary>
    HistoryMoment? FindMoment(HistorySearch history, string? half)
    {
        var begun = half?.Replace(ById, "", StringComparison.Ordinal);
        var isOfCluster = begun?.StartsWith(Cluster ?? "", StringComparison.Ordinal) == true;
        if (origin.Time is { } time)
        {
            var kept = isOfCluster ? history.FindById(begun) : null;
            return kept is { Mix: null } && kept.At.ToUnixTimeSeconds() == time.ToUnixTimeSeconds()
                ? kept
                : history.FindAt(time);
        }

        if (!origin.WantsNewestSecond || (isOfCluster && begun == half))
        {
            return history.FindById(origin.WantsNewestSecond ? begun : Id);
        }

        // On its first day, a cluster would get the keys of its neighbour in the store.
        var newest = history.FindNewest();
        return newest is null || Cluster is not null || newest.Cluster == (MayStartEmptyAs ?? newest.Cluster)
            ? newest
            : throw new TransferException(
                Failure.NoSuchBackup,
                $"{Store.Place} has only the history of {newest.Cluster}: set spec.restoreFrom.cluster to "
                + $"{newest.Cluster} to restore it, or to {MayStartEmptyAs} to start empty");
    }

    string HintAtHistory(CancellationToken token) => new HistorySearch(origin, token).DescribeNewer(null) is { } newer
        && !origin.WantsNewestSecond
        ? $". Or write time: latest in place of the id, as {newer}"
        : "";

    /// <summary>Half a restore keeps the backup that was the latest, unless the user asks for another.</summary>
    /// <returns>Null if the cluster starts empty.</returns>
    Manifest? FindBackup(string id, string? half, bool isUntouched, CancellationToken token)
    {
        var catalogue = new BackupCatalogue(Store, token);
        var begun = half?.Split(WithChoice)[0] ?? "";
        return id != BackupCatalogue.Latest ? catalogue.Find(id)
            : BackupId.Parse(begun)?.Owner.Name is { } name && name == (Cluster ?? name) ? catalogue.Find(begun)
            : isUntouched && MayStartEmptyAs is not null ? FindLatestIfAny(catalogue, token)
            : FindLatest(catalogue, isUntouched, token);
    }

    Manifest FindLatest(BackupCatalogue catalogue, bool isUntouched, CancellationToken token)
    {
        try
        {
            return LatestBackup.Find(catalogue, Cluster);
        }
        catch (TransferException error) when (error.Reason == Failure.NoSuchBackup && isUntouched)
        {
            var hint = LatestBackup.FindTrace(Store, Cluster, token) is null
                ? $". For a first install, set {StartEmpty}: true"
                : HintAtHistory(token);
            throw new TransferException(error.Reason, error.Message + hint, error);
        }
    }

    Manifest? FindLatestIfAny(BackupCatalogue catalogue, CancellationToken token)
    {
        // The cluster's own backups count too, as the other name may be mistyped.
        var trace = LatestBackup.FindTrace(Store, Cluster, token)
            ?? LatestBackup.FindTrace(Store, MayStartEmptyAs, token);
        if (trace is null)
        {
            return null;
        }

        Manifest latest;
        try
        {
            latest = LatestBackup.Find(catalogue, Cluster);
        }
        catch (TransferException error) when (error.Reason == Failure.NoSuchBackup)
        {
            throw new TransferException(
                error.Reason,
                $"{error.Message}. The store is not empty, as it has {trace}: to start empty all the same, remove "
                + $"spec.restoreFrom{HintAtHistory(token)}",
                error);
        }

        // On its first day, a cluster would get the keys of its neighbour in the store.
        return latest.Cluster == (Cluster ?? MayStartEmptyAs) ? latest : throw new TransferException(
            Failure.NoSuchBackup,
            $"{Store.Place} has only backups of {latest.Cluster}: set spec.restoreFrom.cluster to {latest.Cluster} to "
            + $"restore those, or to {MayStartEmptyAs} to start empty");
    }

    /// <summary>Whether there are keys, and the source of a restore that has begun.</summary>
    async Task<(bool HasKeys, string? Source)> LookAsync(CancellationToken token)
    {
        await using var cluster =
            await ConnectedCluster.OpenAsync(import.Servers, SystemPorts.Instance, import.Progress, token);
        var marks = await Task.WhenAll(cluster.Shards.Select(shard => shard.Master.AskAsync(RestoreMark.Read, token)));
        var hasKeys = cluster.Shards.Any(shard => shard.Master.Info.KeyCount > 0);
        return (hasKeys, marks.OfType<RestoreMark>().FirstOrDefault()?.Source ?? _begun);
    }

    async Task<ImportResult> WriteAsync(CheckedFiles files, RestoreMark mark, CancellationToken token)
    {
        await using var cluster =
            await ConnectedCluster.OpenAsync(import.Servers, SystemPorts.Instance, import.Progress, token);
        await Task.WhenAll(cluster.Shards.Select(shard => shard.Master.RunAsync(mark.Write, token)));
        await Task.WhenAll(cluster.Shards.Select(shard => ValueInParts.RemoveDraftsAsync(shard.Master, token)));
        var (writing, progress) = (import.WriteAsync(cluster, files, token), import.Progress);
        while (await Task.WhenAny(writing, Task.Delay(1000, CancellationToken.None)) != writing)
        {
            // Only a report: if the master is in trouble, the writing fails.
            var left = (long)(progress.TimeLeft?.TotalSeconds ?? 0);
            var now = mark with { Keys = progress.Keys, Bytes = progress.Bytes, SecondsLeft = left };
            await Task.WhenAny(cluster.Shards[0].Master.RunAsync(now.Write, token));
        }

        var result = await writing;
        foreach (var shard in cluster.Shards)
        {
            await shard.Master.RunAsync(RestoreMark.Remove, token);
        }

        return result;
    }
}
