using System.Text.Json;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Backups;

/// <summary>
/// Takes one backup: forks all shards, uploads and verifies a file for each, then writes the manifest.
/// </summary>
public sealed class Backup(ServerList servers, IStore store, string ns, BackupOwner owner)
{
    static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The backup ID of the last attempt that began to write its manifest, and so may be complete.</summary>
    string? _committingId;

    public EncryptionKey? Key { get; init; }

    /// <summary>Whether this is a CLI backup. Retention ignores it, and another may run at the same time.</summary>
    public bool IsPinned { get; init; }

    public ProtectionOrders Protection { get; init; } = new();

    /// <summary>Whether its RedisBackup is pinned from the start. Unlike a CLI backup, it can be unpinned.</summary>
    public bool StartsPinned { get; init; }

    /// <summary>The RedisRestore that takes this backup first, so that the restore can be undone.</summary>
    public string? BeforeRestore { get; init; }

    public DataOrigin? RestoredFrom { get; init; }

    /// <summary>Whether the cluster follows a source.</summary>
    public bool IsStandby { get; init; }

    public TransferProgress Progress { get; } = new();

    /// <summary>Problems that did not fail the backup.</summary>
    public List<string> Warnings { get; } = [];

    internal IStore Store => store;

    internal string Namespace => ns;

    internal BackupOwner Owner => owner;

    string NamePrefix => $"{owner.Name}-";

    public async Task<Manifest> RunAsync(CancellationToken token)
    {
        // Before disturbing any server, check that the store responds, and free the space of incomplete backups.
        var abandoned = DateTimeOffset.UtcNow.AddDays(IsPinned ? -1 : 0);
        await Workers.RetryAsync(() => Task.FromResult(store.List(NamePrefix, token).Any()), Progress, token);
        CleanUp(id => id.StartedAt < abandoned);
        return await Workers.RetryAsync(() => TryAsync(token), Progress, token);
    }

    /// <summary>Describes what a failed or interrupted run has left in the store.</summary>
    public string DescribeLeftovers() => string.Join("; ", Warnings.Distinct().Prepend(_committingId is null
        ? "no backup was made"
        : $"it is unknown whether the backup {_committingId} is complete: see slotwise backup list"));

    async Task<Manifest> TryAsync(CancellationToken token)
    {
        var id = new BackupId(owner, DateTimeOffset.UtcNow, IsPinned).ToString();
        try
        {
            var manifest = await BackupCheck.VerifyAsync(store, await CopyAsync(id, token), Key, Progress, token);
            manifest = IsPinned ? manifest : manifest with { Spared = FindProtected(manifest, token) };
            _committingId = id;
            var json = JsonSerializer.SerializeToUtf8Bytes(manifest, ManifestJson.Default.Manifest);
            store.Write($"{id}/{Manifest.FileName}", json.Length, file => file.Write(json), token);
            return new BackupCatalogue(store, token).List($"{id}/", onBroken: error => throw error).SingleOrDefault()
                ?? throw new TransferException(Failure.StoreUnavailable, $"{store.Location} has lost {id}: try again");
        }
        catch (Exception error) when (error is TransferException or OperationCanceledException)
        {
            CleanUp(other => other.ToString() == id);
            token.ThrowIfCancellationRequested();
            throw;
        }
    }

    /// <summary>
    /// Finds the protected backups. Returns null if older manifests are unreadable; the next backup then finds them.
    /// </summary>
    ProtectedBackups? FindProtected(Manifest made, CancellationToken token)
    {
        try
        {
            var own = new BackupCatalogue(store, token).ListOwn(owner, made.TakenAt, out var archived);
            var orders = StartsPinned ? Protection with { Pinned = [.. Protection.Pinned, made.Id] } : Protection;
            return ProtectedBackups.Of([.. own, made], orders, archived);
        }
        catch (TransferException error)
        {
            Warnings.Add($"it was not compared with earlier backups: {error.Message}");
            return null;
        }
    }

    async Task<Manifest> CopyAsync(string id, CancellationToken token)
    {
        await using var cluster = await ConnectedCluster.OpenAsync(servers, SystemPlatform.Instance, Progress, token);
        using var cut = new ConsistentCut(cluster, token);
        Progress.Begin("waiting for servers to fork");
        var standbyCaveat = IsStandby ? await StandbyCheck.CutAsync(cluster, cut, Protection.LostAt, token) : null;
        if (!IsStandby)
        {
            await cut.MakeAsync();
        }

        var writes = await WriteDigest.QueryAsync(cluster, token);

        // Copy all shards in parallel: each fork lives until it is read, and aborts if its reader stalls.
        Progress.Begin("copying");
        var copying = Workers.RunAsync([.. cut.Snapshots.Index()], int.MaxValue, CopyShard, token);
        if (await ForkWatch.WatchAsync(cut.Sources, copying, token) is { } danger)
        {
            cut.Dispose();
            await Task.WhenAny(copying);
            throw danger;
        }

        return new Manifest
        {
            Format = Manifest.CurrentFormat,
            Id = id,
            Namespace = ns,
            Cluster = owner.Name,
            TakenAt = cut.At,
            Consistent = (standbyCaveat ?? cut.WhyInconsistent) is null,
            WhyInconsistent = standbyCaveat ?? cut.WhyInconsistent,
            PauseMilliseconds = Math.Round(cut.LongestPause.TotalMilliseconds, 1),
            Encrypted = Key is not null,
            BeforeRestore = BeforeRestore,
            RestoredFrom = RestoredFrom,
            Writes = writes,
            Shards = await copying,
        };

        ShardFile CopyShard((int Index, Snapshot Item) one, CancellationToken stop) =>
            Copy(id, one.Index, cluster.Shards[one.Index].Node.Slots, one.Item, stop);
    }

    ShardFile Copy(string id, int index, SlotSet slots, Snapshot snapshot, CancellationToken token)
    {
        var file = $"shard-{index}.rdb.zst{(Key is null ? "" : ".enc")}";
        var (size, sha256) = SnapshotUpload.Write(snapshot, store, $"{id}/{file}", Key, Progress, token);
        var (history, offset) = snapshot.Position;
        var info = snapshot.Server.Info;
        var server = SnapshotSources.FormatVersion(info);
        return new ShardFile(file, slots.ToString(), server, history!, offset, size, sha256, info.KeyCount);
    }

    void CleanUp(Func<BackupId, bool> isAbandoned)
    {
        using var limit = new CancellationTokenSource(CleanupTimeout);
        var catalogue = new BackupCatalogue(store, limit.Token);
        try
        {
            catalogue.ListFolders(NamePrefix)
                .FindAll(folder => IsOurs(folder.Key) && !BackupCatalogue.HasManifest(folder))
                .ForEach(catalogue.Delete);
            store.AbortUploads(NamePrefix, file => BackupId.Parse(file) is { } id && IsOurs(id), limit.Token);
        }
        catch (Exception error) when (error is TransferException or OperationCanceledException)
        {
            Warnings.Add($"an incomplete backup may remain in the store: {error.Message}");
        }

        bool IsOurs(BackupId id) => owner.Owns(id) && id.IsPinned == IsPinned && isAbandoned(id);
    }
}
