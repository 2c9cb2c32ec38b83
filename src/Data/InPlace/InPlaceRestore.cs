using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores;
using Slotwise.Data.Servers;

namespace Slotwise.Data.InPlace;

/// <summary>
/// The Job of a RedisRestore. It opens its source once, and goes from stage to stage as the operator grants them. A
/// later pod reads the same source, and repeats the stage that was interrupted.
/// </summary>
public sealed class InPlaceRestore(ServerList servers, RestoreSource source, string run)
{
    readonly OperatorLink _link = new(servers, run, SystemPorts.Instance);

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
        var grant = await RetryAsync(() => _link.AwaitAsync(RestoreStage.Checking, onReplicas: false, token));
        var search = new SourceSearch(source, token) { Namespace = Namespace, Owner = Owner, LostAt = LostAt };
        var chosen = await RetryAsync(() => Task.FromResult(search.Find(grant.Source)));
        using var found = new FoundSource(source, chosen);
        var opened = await RetryAsync(() => Task.FromResult(found.Open(Choice.Slots ?? SlotSet.Full, Progress, token)));
        var replacesAll = IsExact && ChosenKeys.AreAll(Choice);
        var content = found.Complete(await RetryAsync(() => NewImport().CheckAsync(opened, replacesAll, token)));
        var check = new InPlaceCheck(_link, NewImport(), content, token);
        if (grant.Stage == RestoreStage.Checking)
        {
            var preview = await RetryAsync(() => check.PreviewAsync(needsBackup: Undo is not null));
            var hasPredecessor =
                !IsExact && await RetryAsync(() => Task.FromResult(search.HasPredecessor(content.Name)));
            _link.Signal = _link.Signal with { Preview = preview with { HasPredecessor = hasPredecessor } };
        }

        if (await AwaitAsync(RestoreStage.BackingUp) == RestoreStage.BackingUp)
        {
            await Workers.RetryAsync(check.AssertRoomAsync, Progress, token);
            Progress.Begin("making the pinned backup");
            Undo!.ReplacedBy = replacesAll ? chosen : null;
            _link.Signal = _link.Signal with { UndoBackup = (await Undo.RunAsync(token)).Id };
        }

        await AwaitAsync(RestoreStage.Writing);
        return await RetryAsync(() => WriteAsync(content, check, token));

        Task<T> RetryAsync<T>(Func<Task<T>> work) => Workers.RetryAsync(work, Progress, token);

        async Task<RestoreStage> AwaitAsync(RestoreStage stage)
        {
            Progress.Begin("waiting for the operator");
            var given = await RetryAsync(() => _link.AwaitAsync(stage, onReplicas: IsExact, token));
            return given.Source == content.Name ? given.Stage : throw new TransferException(
                Failure.SourceChanged,
                $"{given.Source} was approved, and the source is {content.Name} now: put it back");
        }
    }

    async Task<ImportResult> WriteAsync(CheckedSource content, InPlaceCheck check, CancellationToken token)
    {
        var writer = new InPlaceWriter(_link, NewImport(), content, token);
        if (IsExact)
        {
            return await writer.ReplaceAsync();
        }

        await check.AssertRoomAsync();
        return await writer.AddAsync();
    }

    /// <summary>Each attempt has its own, as evictions count from an import's first write.</summary>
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
