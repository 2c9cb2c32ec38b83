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
/// Restores into a new cluster, once. Every master has a <see cref="RestoreMark"/> from before its first key until
/// after the last. So a cluster with keys but no marker is left alone, and an interrupted restore keeps its source.
/// </summary>
public sealed class Restore(Import import, RestoreSource origin)
{
    /// <summary>The prefix of the source in a marker if the user named the backup or second explicitly.</summary>
    const string ById = "id=";

    /// <summary>Follows the source in a marker if only some of its keys are selected.</summary>
    const string WithChoice = "+choice-";

    const string StartEmpty = "spec.restoreFrom.startEmptyIfNoBackup";

    /// <summary>The source this process has started to write, in case a master fails during marker removal.</summary>
    string? _begun;

    /// <summary>The digest of the masters' write counters after the last key.</summary>
    string? _writes;

    /// <summary>The source that the ID or time resolved to.</summary>
    public ChosenSource Chosen { get; private set; } = ChosenSource.Files;

    /// <summary>The cluster's name, if it may start empty when the store has no backup.</summary>
    public string? MayStartEmptyAs { get; init; }

    public bool HasStartedEmpty { get; private set; }

    public bool IsNamed => origin.Time is not null || Id is not (null or BackupCatalogue.Latest);

    IStore Store => origin.Store;

    string? Id => origin.Id;

    string? Cluster => origin.Cluster;

    /// <summary>
    /// Whether the user deliberately discards later writes. A spec.restoreFrom left over from an earlier recovery does
    /// not imply that.
    /// </summary>
    bool GivesUpLaterWrites => IsNamed && Chosen.PassedOver.Successor is not { WasNamedBefore: true };

    /// <summary>Returns the data's origin if that is an earlier cluster of this name and namespace, or null.</summary>
    public DataOrigin? FindOrigin(string ns, string name) =>
        Chosen.FindWrittenAt(ns, name) is { } writtenAt && _writes is not null
            ? new DataOrigin(Chosen.Moment?.Id ?? Chosen.Backup!.Id, writtenAt, GivesUpLaterWrites, _writes)
            {
                IsPartial = import.Choice.HasPatterns || Chosen.Point!.IsPartialCopy,
            }
            : null;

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

        var chosen = Choose(hasKeys ? begun?.Split(WithChoice)[0] : null, isUntouched: begun is null, token);
        HasStartedEmpty = chosen is null;
        if (chosen is null)
        {
            return null;
        }

        Chosen = chosen;
        var (backup, moment) = (chosen.Backup, chosen.Moment);
        using var input = new InputFiles(origin.Key, import.Progress, token);
        using var replayed = moment is null ? null : origin.Replay(moment, import.Choice, import.Progress, token);
        var opened = replayed?.Files ?? origin.Open(input, backup, token);
        var files = await import.CheckAsync(opened, isNewCluster: true, token);
        var source = (moment?.Id ?? RestoreSource.NameOf(backup, files)) + DescribeChoice();

        // Read the state again, because checking the files may have taken an hour.
        (hasKeys, begun) = await LookAsync(token);
        var resumesSameSource = begun == source || begun == ById + source;
        if (hasKeys && !resumesSameSource)
        {
            return begun is null ? null : throw new TransferException(
                Failure.SourceChanged,
                $"the cluster holds a part of {begun}, and {source} is another source: put spec.restoreFrom back, or "
                + "restore into a cluster of another name");
        }

        _begun = IsNamed ? ById + source : source;
        var result = await WriteAsync(files, new RestoreMark(_begun, 0, files.Keys, 0, files.Bytes, 0), token);
        replayed?.Discard();
        var why = backup?.WhyInconsistent is { } cause ? $", as {cause}" : "";
        string?[] warnings =
        [
            backup is { Consistent: false } ? $"its shards are of different moments{why}" : null,
            IsNamed ? null : chosen.PassedOver.Undone,
            IsNamed ? null : chosen.PassedOver.LackedRestore,
        ];
        return result with { Warnings = [.. result.Warnings, .. warnings.OfType<string>()] };
    }

    /// <summary>Hashes the database and patterns, so that an interrupted restore cannot resume with others.</summary>
    string DescribeChoice()
    {
        var choice = import.Choice;
        var text = string.Join('\0', choice.Patterns.Order(StringComparer.Ordinal).Prepend($"{choice.Database ?? 0}"));
        return text == "0" ? "" : $"{WithChoice}{XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text)):x16}";
    }

    /// <summary>Chooses the source. An interrupted restore keeps its own, unless the user asks for another.</summary>
    /// <param name="half">The source in the marker of an interrupted restore that has written keys, or null.</param>
    /// <param name="isUntouched">Whether no restore has started on this cluster.</param>
    /// <returns>Null if the cluster starts empty.</returns>
    ChosenSource? Choose(string? half, bool isUntouched, CancellationToken token)
    {
        var finder = new RestoreFinder(Store, token);
        var request = new LatestRequest
        {
            TakesSeconds = origin.WantsNewestSecond,
            Cluster = Cluster,
            Choice = import.Choice,
            SecondsRemedy = "write time: latest in place of the id",
        };
        var begun = half?.Replace(ById, "", StringComparison.Ordinal) ?? "";
        var second = HistoryNames.ParseMoment(begun);
        var isOfCluster = (second?.Owner ?? BackupId.Parse(begun)?.Owner) is { } owner && request.Means(owner);
        if (origin.Time is { } time)
        {
            return isOfCluster && second is { IsMixed: false } && second.Value.Second == time.ToUnixTimeSeconds()
                ? finder.Review(begun)
                : finder.Review(finder.FindAt(time, Cluster));
        }

        return Id switch
        {
            null => ChosenSource.Files,
            not BackupCatalogue.Latest => finder.Review(Id),
            _ when isOfCluster && begun == half && (second is null || request.TakesSeconds) => finder.Review(begun),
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
            // Also search for the cluster's own backups, because the source cluster's name may be mistyped.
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

        // Without this check, a first install would get the keys of another cluster that shares the store.
        var name = latest.Point!.Owner.Name;
        return Cluster is not null || name == (MayStartEmptyAs ?? name) ? latest : throw new TransferException(
            Failure.NoSuchBackup,
            $"{Store.Place} has only {(latest.Moment is null ? "backups" : "the history")} of {name}: set "
            + $"spec.restoreFrom.cluster to {name} to restore its keys, or to {MayStartEmptyAs} to start empty");
    }

    /// <summary>Returns whether the cluster has keys, and the source of any restore that has started.</summary>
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
        var writing = import.WriteAsync(cluster, files, token);
        var progress = import.Progress;
        while (await Task.WhenAny(writing, Task.Delay(1000, CancellationToken.None)) != writing)
        {
            // This only reports progress, so errors are ignored. If the master fails, the import fails too.
            var left = (long)(progress.TimeLeft?.TotalSeconds ?? 0);
            var now = mark with { Keys = progress.Keys, Bytes = progress.Bytes, SecondsLeft = left };
            await Task.WhenAny(cluster.Shards[0].Master.RunAsync(now.Write, token));
        }

        var result = await writing;
        foreach (var shard in cluster.Shards)
        {
            await shard.Master.RunAsync(RestoreMark.Remove, token);
        }

        _writes = await WriteDigest.AskAsync(cluster, token);
        return result;
    }
}
