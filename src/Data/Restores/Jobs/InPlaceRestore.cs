using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores.Choosing;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// Runs the Job of a RedisRestore. It opens the backup once, and runs each stage (such as check, back up, write) when
/// the operator permits it. A replacement pod reads the same backup, and repeats the interrupted stage.
/// </summary>
public sealed class InPlaceRestore(ServerList servers, RestoreSource source, string run)
{
    readonly OperatorLink _link = new(servers, run, SystemPlatform.Instance);
    bool _mayWrite;

    /// <summary>Whether an earlier attempt, of this pod or another, may have added keys.</summary>
    bool _mayHaveAdded;

    public bool IsExact { get; init; }

    /// <summary>
    /// The safety backup taken before an Exact restore replaces the cluster's keys. Null for a dry run.
    /// </summary>
    public Backup? Undo { get; init; }

    /// <summary>Whether the restore only previews its changes. The operator stops the Job after that.</summary>
    public bool IsDryRun { get; init; }

    public KeyChoice Choice { get; init; } = KeyChoice.None;

    public bool AllowsEviction { get; init; }

    public Loader? Loader { get; init; }

    /// <summary>The namespace that the latest backup must be from, or null for any.</summary>
    public string? Namespace { get; init; }

    /// <summary>The cluster that is restored into, if the data comes from its own backups or archive.</summary>
    public BackupOwner? Owner { get; init; }

    /// <summary>For <c>before-loss</c>: when the cluster lost keys, so only older data is restored.</summary>
    public DateTimeOffset? LostAt { get; init; }

    /// <summary>Logs warnings about the data to restore, with key names that the status omits.</summary>
    public Func<IEnumerable<string>, Task> LogAsync { get; init; } = _ => Task.CompletedTask;

    public TransferProgress Progress { get; } = new();

    bool RevertsAllKeys => IsExact && ChosenKeys.AreAllButExcluded(Choice);

    /// <summary>Finds the data, previews the changes, and writes the keys once the operator permits it.</summary>
    /// <param name="describe">Formats the progress for the status.</param>
    public async Task<ImportResult> RunAsync(Func<TransferProgress, string> describe, CancellationToken token)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        var signalling = _link.KeepSignallingAsync(() => describe(Progress), stop.Token);
        try
        {
            return await FindAndRestoreAsync(token);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAny(signalling);
        }
    }

    async Task<ImportResult> FindAndRestoreAsync(CancellationToken token)
    {
        var grant = await RetryAsync(() => _link.AwaitAsync(RestoreStage.Checking, onReplicas: false, token), token);
        var search = new SourceSearch(source, token)
        {
            Namespace = Namespace,
            Owner = Owner,
            LostAt = LostAt,
            Choice = Choice,
        };
        var chosen = await RetryAsync(() => Task.FromResult(search.Find(grant.Source)), token);
        using var found = new OpenedSource(source, chosen);
        try
        {
            var result = await RunStagesAsync(grant.Stage, search, found, token);
            found.Discard();
            return result;
        }
        catch (TransferException error)
            when (error is { IsTransient: false, Reason: not (Failure.ClusterUnavailable or Failure.ServerRefused) }
                && !_mayWrite && grant.Stage < RestoreStage.Writing)
        {
            // The operator will fail this restore, so delete its cached files. Keep them if it is writing or only
            // paused: servers reject this Job once its permissions are revoked, but a late approval starts another.
            found.Discard();
            throw;
        }
    }

    async Task<ImportResult> RunStagesAsync(
        RestoreStage first, SourceSearch search, OpenedSource found, CancellationToken token)
    {
        var opened = await RetryAsync(() => Task.FromResult(found.Open(Choice, Progress, token)), token);
        var replacesAll = IsExact && ChosenKeys.AreAll(Choice);
        var files = await RetryAsync(() => NewImport().CheckAsync(opened, replacesAll, token), token);
        var content = found.ToCheckedSource(files, RevertsAllKeys);
        var check = new InPlaceCheck(_link, NewImport(), content, token);
        if (first == RestoreStage.Checking)
        {
            await LogAsync(files.SelectionWarnings);
            var preview = await RetryAsync(() => check.PreviewAsync(needsBackup: Undo is not null), token);
            var hasPredecessor =
                !IsExact && await RetryAsync(() => Task.FromResult(search.HasPredecessor(content.Name)), token);
            if (IsDryRun)
            {
                found.Discard();
            }

            _link.Signal = _link.Signal with { Preview = preview with { HasPredecessor = hasPredecessor } };
        }

        if (await AwaitAsync(RestoreStage.BackingUp) is { Stage: RestoreStage.BackingUp })
        {
            await Workers.RetryAsync(check.AssertFitsAsync, Progress, token);
            Progress.Begin("making the pinned backup");
            _link.Signal = _link.Signal with { UndoBackup = (await Undo!.RunAsync(token)).Id };
        }

        var grant = await AwaitAsync(RestoreStage.Writing);
        _mayWrite = true;
        _mayHaveAdded = first == RestoreStage.Writing;
        return await RetryAsync(() => WriteAsync(content, found.Chosen, check, grant, token), token);

        async Task<RestoreGrant> AwaitAsync(RestoreStage stage)
        {
            Progress.Begin("waiting for the operator");
            var given = await RetryAsync(() => _link.AwaitAsync(stage, onReplicas: IsExact, token), token);
            return given.Source == content.Name ? given : throw new TransferException(
                Failure.SourceChanged,
                $"{given.Source} was approved, and the source is {content.Name} now: put it back");
        }
    }

    Task<T> RetryAsync<T>(Func<Task<T>> work, CancellationToken token) => Workers.RetryAsync(work, Progress, token);

    async Task<ImportResult> WriteAsync(
        CheckedSource content, ChosenSource chosen, InPlaceCheck check, RestoreGrant grant, CancellationToken token)
    {
        var writer = new InPlaceWriter(_link, NewImport(), content, token);
        if (IsExact)
        {
            return await writer.ReplaceAsync(() => Undo is null ? null : UndoRecord.Write(Undo, chosen, Choice, token));
        }

        await check.AssertFitsAsync();
        var isRepeated = _mayHaveAdded;
        _mayHaveAdded = true;
        var result = await writer.AddAsync();
        return isRepeated && grant.Kept is { } kept ? result.WithEstimate(kept, "its check") : result;
    }

    /// <summary>
    /// Creates a new key importer for each attempt to write, because an importer counts the masters' evictions from its
    /// first write.
    /// </summary>
    Import NewImport() => new(servers)
    {
        Choice = Choice,
        AllowsEviction = AllowsEviction,
        Loader = Loader,
        Progress = Progress,
        IsInPlace = true,
        FollowsDeletion = IsExact,
    };
}
