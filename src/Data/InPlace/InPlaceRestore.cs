using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Restores;
using Slotwise.Data.Servers;

namespace Slotwise.Data.InPlace;

/// <summary>
/// The Job of a RedisRestore. It opens its source once, and goes from stage to stage as the operator grants them. A
/// later pod reads the same source, and repeats the stage that was interrupted.
/// </summary>
public sealed class InPlaceRestore(ServerList servers, RestoreSource source, string run)
{
    const int LongestWarning = 1000;

    readonly OperatorLink _link = new(servers, run, SystemPorts.Instance);
    readonly List<string> _warnings = [];

    public bool IsExact { get; init; }

    /// <summary>Made before an exact restore changes a key. A dry run has none.</summary>
    public Backup? Undo { get; init; }

    public KeyChoice Choice { get; init; } = KeyChoice.None;

    public bool AllowsEviction { get; init; }

    public Loader? Loader { get; init; }

    /// <summary>Where the latest backup has to be from; null for anywhere.</summary>
    public string? Namespace { get; init; }

    /// <summary>This cluster, if its own history is meant.</summary>
    public BackupOwner? Owner { get; init; }

    /// <summary>The latest backup has to be older; null for any.</summary>
    public DateTimeOffset? LostAt { get; init; }

    public TransferProgress Progress { get; } = new();

    /// <param name="describe">Words for the status.</param>
    public async Task<ImportResult> RunAsync(Func<TransferProgress, string> describe, CancellationToken token)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        var signalling = _link.KeepSignallingAsync(() => describe(Progress), stop.Token);
        try
        {
            return await PassStagesAsync(token);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAny(signalling);
        }
    }

    async Task<ImportResult> PassStagesAsync(CancellationToken token)
    {
        var grant = await RetryAsync(() => _link.AwaitAsync(RestoreStage.Checking, token));
        var moment = await RetryAsync(() => Task.FromResult(FindMoment(grant, token)));
        var backup = moment is null ? await RetryAsync(() => Task.FromResult(FindBackup(grant, token))) : null;
        var slots = Choice.Slots ?? SlotSet.Full;
        using var replayed = moment is null
            ? null
            : await RetryAsync(() => Task.FromResult(source.Replay(moment, slots, Progress, token)));
        using var input = new InputFiles(source.Key, Progress, token);
        var opened = replayed?.Files ?? source.Open(input, backup, token).Where(file => file.Slots.Overlaps(slots));
        var replacesAll = IsExact && ChosenKeys.AreAll(Choice);
        var files = await RetryAsync(() => NewImport().CheckAsync([.. opened], replacesAll, token));
        var functions = RestoredFunctions.TakeFrom(files);
        var name = moment?.Id ?? RestoreSource.NameOf(backup, files);
        if (grant.Stage == RestoreStage.Checking)
        {
            _link.Signal = _link.Signal with { Preview = await RetryAsync(() => PreviewAsync(name, files, token)) };
        }

        if (await AwaitAsync(RestoreStage.BackingUp) == RestoreStage.BackingUp)
        {
            // Again, as clients have written since the preview.
            await RetryAsync(() => AssertRoomAsync(files, token));
            Progress.Begin("making the pinned backup");
            _link.Signal = _link.Signal with { UndoBackup = (await Undo!.RunAsync(token)).Id };
        }

        await AwaitAsync(RestoreStage.Writing);
        return await RetryAsync(
            () => IsExact ? ReplaceAsync(files, functions, token) : AddAsync(files, functions, token));

        Task<T> RetryAsync<T>(Func<Task<T>> work) => Workers.RetryAsync(work, Progress, token);

        async Task<RestoreStage> AwaitAsync(RestoreStage stage)
        {
            Progress.Begin("waiting for the operator");
            var given = await RetryAsync(() => _link.AwaitAsync(stage, token));
            return given.Source == name ? given.Stage : throw new TransferException(
                Failure.SourceChanged, $"{given.Source} was approved, and the source is {name} now: put it back");
        }
    }

    /// <summary>Each attempt has its own, as evictions count from an import's first write.</summary>
    Import NewImport() => new(servers)
    {
        Choice = Choice,
        AllowsEviction = AllowsEviction,
        Loader = Loader,
        Progress = Progress,
        FollowsDeletion = IsExact,
    };

    HistoryMoment? FindMoment(RestoreGrant grant, CancellationToken token)
    {
        var history = new HistorySearch(source, token) { Namespace = Namespace, Owner = Owner };
        if (grant.Source is not "")
        {
            return history.FindById(grant.Source);
        }

        if (LostAt is not { } lostAt)
        {
            return source.Time is null && !source.WantsNewestSecond
                ? history.FindById(source.Id)
                : history.FindAt(source.Time);
        }

        // Without a second either, the search for the backup is repeated, and says why it fails.
        Manifest? backup = null;
        var catalogue = new BackupCatalogue(source.Store, token);
        var error = TransferException.Catch(() =>
            backup = LatestBackup.FindForUndo(catalogue, source.Cluster, Namespace, lostAt));
        return error is { MayPass: true } ? throw error : history.FindBefore(lostAt, backup?.TakenAt);
    }

    Manifest? FindBackup(RestoreGrant grant, CancellationToken token)
    {
        if (source.Id is null)
        {
            return null;
        }

        var catalogue = new BackupCatalogue(source.Store, token);
        var id = grant.Source is "" ? source.Id : grant.Source;
        var backup = id == BackupCatalogue.Latest
            ? LatestBackup.FindForUndo(catalogue, source.Cluster, Namespace, LostAt)
            : catalogue.Find(id);
        _warnings.AddRange(id != backup.Id && catalogue.WarnOfFuller(backup) is { } fuller ? [fuller] : []);
        if (id == BackupCatalogue.Latest && LostAt is null
            && new HistorySearch(source, token).DescribeNewer(backup) is { } newer)
        {
            _warnings.Add($"{newer}: for those, name a time");
        }

        _warnings.AddRange(backup.Consistent ? [] : ["its shards are of different moments"]);
        return backup;
    }

    async Task<RestorePreview> PreviewAsync(string name, CheckedFiles files, CancellationToken token)
    {
        await AssertRoomAsync(files, token);
        await using var cluster = await _link.ConnectAsync(token);
        foreach (var shard in Undo is null ? [] : cluster.Shards)
        {
            // Fails if no server has the memory to fork.
            CopySources.Choose(shard);
        }

        Progress.Begin("counting", files.Bytes);
        using var count = new ChangeCount(cluster, files.Target, compares: IsExact, token);
        var counting = Workers.Start(() => Array.ForEach(files.Surveys, one => count.Add(one, Loader, Progress)));
        await cluster.KeepAliveAsync(counting, token);
        await counting;
        var live = IsExact ? await ChosenKeys.SumAsync(cluster, Choice, keys => keys.Count(), token) : 0;
        await cluster.AssertUnchangedAsync(token);
        var kept = IsExact ? count.Equal : count.Present;
        return new(name, files.Keys - count.Present, count.Present - kept, Math.Max(0, live - count.Present), kept)
        {
            Warning = Warn(files),
        };
    }

    string? Warn(CheckedFiles files)
    {
        var expired = files.Surveys.Sum(survey => survey.Expired);
        List<string> warnings = [.. files.Gaps, .. _warnings];
        warnings.AddRange(files.Keys == 0 ? ["the source has none of the chosen keys"] : []);
        warnings.AddRange(
            from pattern in Choice.Patterns
            where files.Surveys.All(survey => survey.Tally.Lacks(pattern))
            select $"the pattern \"{pattern}\" matches no key of the source");
        warnings.AddRange(expired > 0 ? [$"{Plural.Grouped(expired, "key has", "keys have")} expired since"] : []);
        warnings.AddRange(files.Warn(replaces: false));
        return warnings is [] ? null : string.Concat(string.Join("; ", warnings).Take(LongestWarning));
    }

    /// <summary>The import has checked the room for missing keys.</summary>
    async Task<long> AssertRoomAsync(CheckedFiles files, CancellationToken token)
    {
        if (!IsExact || AllowsEviction)
        {
            return 0;
        }

        await using var cluster = await _link.ConnectAsync(token);
        return await ChosenKeys.SumAsync(cluster, Choice, keys => keys.AssertRoomFor(files), token);
    }

    async Task<ImportResult> AddAsync(CheckedFiles files, RestoredFunctions functions, CancellationToken token)
    {
        await using var cluster = await _link.ConnectAsync(token);
        await _link.AwaitAsync(cluster, RestoreStage.Writing, token);
        var refused = cluster.Masters.SelectMany(master => functions.AddTo(master, token)).ToList();
        var result = await NewImport().WriteAsync(cluster, files, token);
        return result with { Warnings = [.. _warnings, .. result.Warnings, .. refused], LeftBehind = 0 };
    }

    /// <summary>Deletes first, so that old and new keys never need memory together.</summary>
    async Task<ImportResult> ReplaceAsync(CheckedFiles files, RestoredFunctions functions, CancellationToken token)
    {
        await using var cluster = await _link.ConnectAsync(token);
        await _link.AwaitAsync(cluster, RestoreStage.Writing, token);
        var guard = new ExactGuard(cluster, token);
        await guard.BeginAsync();
        Progress.Begin("deleting the chosen keys");
        await ChosenKeys.SumAsync(cluster, Choice, keys => keys.Delete(), token);
        foreach (var master in ChosenKeys.AreAll(Choice) ? cluster.Masters : [])
        {
            functions.DeleteOthers(master, token);
        }

        var adding = AddAsync(files, functions, token);
        await cluster.KeepAliveAsync(adding, token);
        var result = await adding;
        await AssertArrivedAsync(cluster, files, result, token);
        await guard.FinishAsync();
        return result;
    }

    async Task AssertArrivedAsync(
        ConnectedCluster cluster, CheckedFiles files, ImportResult result, CancellationToken token)
    {
        Progress.Begin("checking the result");
        var mayEvict = AllowsEviction || cluster.Shards.Any(shard => MemoryFit.IsNewCache(shard, files));
        var least = mayEvict ? 0 : files.Surveys.Sum(survey => survey.Lasting) - result.Kept;
        var present = await ChosenKeys.SumAsync(cluster, Choice, keys => keys.Count(), token);
        if (present < least)
        {
            throw new TransferException(
                Failure.Interrupted, $"the masters have {present:N0} of at least {Plural.Grouped(least, "key")}");
        }
    }
}
