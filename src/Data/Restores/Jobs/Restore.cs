using System.IO.Hashing;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Format;
using Slotwise.Data.Restores.Choosing;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// Restores into a new cluster, once. Every master has a <see cref="RestoreProgressMarker"/> from before its first key
/// until after the last. So a cluster with keys but no marker is left alone, and an interrupted restore keeps its
/// source.
/// </summary>
public sealed class Restore(Import import, RestoreSource restoreFrom)
{
    /// <summary>Precedes the backup's ID in the masters' progress marker if the user named an ID or a time.</summary>
    const string ExplicitIdPrefix = "id=";

    /// <summary>In the masters' progress marker, separates the backup's ID from a hash of the key selection.</summary>
    const string ChoiceSeparator = "+choice-";

    const string StartEmpty = "spec.restoreFrom.startEmptyIfNoBackup";

    /// <summary>
    /// The backup that this process has started to write. The masters' progress markers also name it, but a retry may
    /// find none if a master failed while they were being removed.
    /// </summary>
    string? _startedSource;

    /// <summary>A digest of the masters' write counters after the restore, to detect later client writes.</summary>
    string? _writes;

    /// <summary>The backup or archived second that <c>spec.restoreFrom</c> resolved to, or plain files.</summary>
    public ChosenSource Chosen { get; private set; } = ChosenSource.Files;

    /// <summary>The new cluster's name, if it may start without data when the store has no backup; else null.</summary>
    public string? MayStartEmptyAs { get; init; }

    /// <summary>Null if the new cluster has no backups, which would show what a lost cluster had.</summary>
    public RecoveryGuard? Guard { get; init; }

    public bool HasStartedEmpty { get; private set; }

    public bool IsExplicit => restoreFrom.Time is not null || Id is not (null or BackupCatalogue.Latest);

    IStore Store => restoreFrom.Store;

    string? Id => restoreFrom.Id;

    string? Cluster => restoreFrom.Cluster;

    /// <summary>
    /// Whether the user chose an ID or time, and so deliberately discards the writes after it. If an earlier
    /// recovery used the same one, spec.restoreFrom may just be left over, so that takes the user's approval.
    /// </summary>
    bool DiscardsLaterWrites =>
        IsExplicit && (Chosen.Skipped.Successor is not { FollowSameSource: true } || Guard?.Approval is not null);

    /// <summary>
    /// Describes the restored backup or archived second, so that the new cluster can record where its data came from.
    /// Null unless the data is from an earlier cluster with this name and namespace.
    /// </summary>
    public DataOrigin? FindOrigin(string ns, string name) =>
        Chosen.FindWrittenAt(ns, name) is { } writtenAt && _writes is not null
            ? new DataOrigin(Chosen.Moment?.Id ?? Chosen.Backup!.Id, writtenAt, DiscardsLaterWrites, _writes)
            {
                IsPartial = import.Choice.HasPatterns || Chosen.Point!.IsPartialCopy,
            }
            : null;

    /// <summary>Restores the keys into the new cluster, and retries after transient failures.</summary>
    /// <returns>Null if nothing was restored: the cluster has keys of its own, or may start empty.</returns>
    public Task<ImportResult?> RunAsync(CancellationToken token) =>
        Workers.RetryAsync(() => TryAsync(token), import.Progress, token);

    async Task<ImportResult?> TryAsync(CancellationToken token)
    {
        var (hasKeys, begun) = await ReadStateAsync(token);
        if (hasKeys && begun is null)
        {
            return null;
        }

        var chosen = Choose(hasKeys ? begun?.Split(ChoiceSeparator)[0] : null, isUntouched: begun is null, token);

        // A cluster with keys resumes a restore that has passed this guard, or is refused below for another source.
        var guard = hasKeys ? null : Guard;
        HasStartedEmpty = chosen is null;
        if (chosen is null)
        {
            guard?.CheckEmptyStart(Store, token);
            return null;
        }

        var doubt = chosen.Point is null ? null : guard?.Check(chosen, IsExplicit, Store, token);
        Chosen = chosen;
        var (backup, moment) = (chosen.Backup, chosen.Moment);
        using var input = new InputFiles(restoreFrom.Key, import.Progress, token);
        using var replayed = moment is null ? null : restoreFrom.Replay(moment, import.Choice, import.Progress, token);
        var opened = replayed?.Files ?? restoreFrom.Open(input, backup, token);
        var files = await import.CheckAsync(opened, isNewCluster: true, token);
        doubt = chosen.Point is null ? guard?.Check(files, Store, token) : doubt;
        var source = (moment?.Id ?? RestoreSource.NameOf(backup, files)) + DescribeChoice();

        // Check again whether the cluster has keys, because validating the files may have taken an hour.
        (hasKeys, begun) = await ReadStateAsync(token);
        var resumesSameSource = begun == source || begun == ExplicitIdPrefix + source;
        if (hasKeys && !resumesSameSource)
        {
            return begun is null ? null : throw new TransferException(
                Failure.SourceChanged,
                $"the cluster holds a part of {begun}, and {source} is another source: put spec.restoreFrom back, or "
                + "restore into a cluster of another name");
        }

        _startedSource = IsExplicit ? ExplicitIdPrefix + source : source;
        var result = await WriteAsync(
            files, new RestoreProgressMarker(_startedSource, 0, files.Keys, 0, files.Bytes, 0), token);
        replayed?.Discard();
        var why = backup?.WhyInconsistent is { } cause ? $", as {cause}" : "";
        string?[] warnings =
        [
            backup is { Consistent: false } ? $"its shards are of different moments{why}" : null,
            IsExplicit ? null : chosen.Skipped.Undone,
            IsExplicit ? null : chosen.Skipped.MissedRestore,
            doubt,
        ];
        return result with { Warnings = [.. result.Warnings, .. warnings.OfType<string>()] };
    }

    /// <summary>
    /// Hashes the database number and key patterns to restore, so that an interrupted restore cannot resume with a
    /// different selection. Empty if all of database 0 is restored.
    /// </summary>
    string DescribeChoice()
    {
        var choice = import.Choice;
        var text = string.Join('\0', choice.Patterns.Order(StringComparer.Ordinal).Prepend($"{choice.Database ?? 0}"));
        return text == "0" ? "" : $"{ChoiceSeparator}{XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text)):x16}";
    }

    /// <summary>
    /// Chooses the backup or archived second to restore. An interrupted restore continues with the same one, unless the
    /// user asks for another.
    /// </summary>
    /// <param name="interrupted">The ID of the data that an interrupted restore has partly written, or null.</param>
    /// <param name="isUntouched">Whether no restore has started on this cluster.</param>
    /// <returns>Null if the cluster starts empty.</returns>
    ChosenSource? Choose(string? interrupted, bool isUntouched, CancellationToken token)
    {
        var finder = new RestoreFinder(Store, token);
        var request = new LatestRequest
        {
            AcceptsSeconds = restoreFrom.WantsNewestSecond,
            Cluster = Cluster,
            Choice = import.Choice,
            SecondsRemedy = "write time: latest in place of the id",
        };
        var begun = interrupted?.Replace(ExplicitIdPrefix, "", StringComparison.Ordinal) ?? "";
        var second = HistoryNames.ParseMoment(begun);
        var isOfCluster = (second?.Owner ?? BackupId.Parse(begun)?.Owner) is { } owner && request.Matches(owner);
        if (restoreFrom.Time is { } time)
        {
            return isOfCluster && second is { IsMixed: false } && second.Value.Second == time.ToUnixTimeSeconds()
                ? finder.Review(begun)
                : finder.Review(finder.FindAt(time, Cluster));
        }

        return Id switch
        {
            null => ChosenSource.Files,
            not BackupCatalogue.Latest => finder.Review(Id),
            _ when isOfCluster && begun == interrupted && (second is null || request.AcceptsSeconds) =>
                finder.Review(begun),
            _ => FindLatest(finder, request, isUntouched, token),
        };
    }

    ChosenSource? FindLatest(RestoreFinder finder, LatestRequest request, bool isUntouched, CancellationToken token)
    {
        ChosenSource latest;
        try
        {
            latest = finder.FindLatest(request);
        }
        catch (TransferException error) when (error.Reason == Failure.NoSuchBackup && isUntouched)
        {
            // Before starting empty, also look for backups under this cluster's own name: the source's may be mistyped.
            var trace = StoreTraces.Find(Store, Cluster, token)
                ?? (MayStartEmptyAs is null ? null : StoreTraces.Find(Store, MayStartEmptyAs, token));
            var hint = (MayStartEmptyAs, trace) switch
            {
                (null, null) => $". For a first install, set {StartEmpty}: true",
                (null, _) => "",
                (_, null) => null,
                _ => $". The store is not empty, as it has {trace}: to start empty all the same, remove "
                    + "spec.restoreFrom",
            };
            return hint is null ? null : throw new TransferException(error.Reason, error.Message + hint, error);
        }

        // With startEmptyIfNoBackup, refuse the data of another cluster name, unless the user named that cluster.
        // Otherwise a first install would get the keys of another cluster that shares the store.
        var name = latest.Point!.Owner.Name;
        return Cluster is not null || name == (MayStartEmptyAs ?? name) ? latest : throw new TransferException(
            Failure.NoSuchBackup,
            $"{Store.Location} has only {(latest.Moment is null ? "backups" : "the history")} of {name}: set "
            + $"spec.restoreFrom.cluster to {name} to restore its keys, or to {MayStartEmptyAs} to start empty");
    }

    /// <summary>Returns whether the cluster has keys, and the ID of the data that a started restore writes.</summary>
    async Task<(bool HasKeys, string? Source)> ReadStateAsync(CancellationToken token)
    {
        await using var cluster =
            await ConnectedCluster.OpenAsync(import.Servers, SystemPlatform.Instance, import.Progress, token);
        var marks = await Task.WhenAll(
            cluster.Shards.Select(shard => shard.Master.QueryAsync(RestoreProgressMarker.Read, token)));
        var hasKeys = cluster.Shards.Any(shard => shard.Master.Info.KeyCount > 0);
        return (hasKeys, marks.OfType<RestoreProgressMarker>().FirstOrDefault()?.Source ?? _startedSource);
    }

    async Task<ImportResult> WriteAsync(CheckedFiles files, RestoreProgressMarker mark, CancellationToken token)
    {
        await using var cluster =
            await ConnectedCluster.OpenAsync(import.Servers, SystemPlatform.Instance, import.Progress, token);
        await Task.WhenAll(cluster.Shards.Select(shard => shard.Master.RunAsync(mark.Write, token)));
        await Task.WhenAll(cluster.Shards.Select(shard => ChunkedValueWriter.RemoveDraftsAsync(shard.Master, token)));
        var writing = import.WriteAsync(cluster, files, token);
        var progress = import.Progress;
        while (await Task.WhenAny(writing, Task.Delay(1000, CancellationToken.None)) != writing)
        {
            // Store the progress on the first master. Errors are ignored: if the master fails, so does the import.
            var left = (long)(progress.TimeLeft?.TotalSeconds ?? 0);
            var now = mark with { Keys = progress.Keys, Bytes = progress.Bytes, SecondsLeft = left };
            await Task.WhenAny(cluster.Shards[0].Master.RunAsync(now.Write, token));
        }

        var result = (await writing).WithoutOwnKeys(files, await cluster.CountKeysAsync(token));
        foreach (var shard in cluster.Shards)
        {
            await shard.Master.RunAsync(RestoreProgressMarker.Remove, token);
        }

        _writes = await WriteDigest.QueryAsync(cluster, token);
        return result;
    }
}
