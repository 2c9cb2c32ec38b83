using System.Text.Json;
using System.Text.Json.Serialization;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Replaying;

/// <summary>
/// Keeps the replayed shards of one restore in the store, next to their history. There they need no scratch space, and
/// survive the pod.
/// </summary>
/// <param name="id">A hexadecimal ID that is unique to the restore, the second and the key selection.</param>
sealed class ReplayedShardCache(IStore store, BackupOwner owner, string id, EncryptionKey? key)
{
    /// <summary>
    /// How long a restore's later pods may reuse a replayed shard's RDB file in the store. A pod lives at most a day,
    /// so the file is not cleaned up while it is in use.
    /// </summary>
    const long UsableFor = HistoryRetention.Day;

    const long AbandonedAfter = (2 * HistoryRetention.Day) + HistoryNames.Hour;
    const string MetadataSuffix = ".json.zst";

    static readonly TimeSpan CleanupTimeout = TimeSpan.FromMinutes(1);

    static long Now => DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    string Prefix => $"{FolderOf(owner)}{id}.";

    /// <summary>Deletes the files that cancelled restores have left behind.</summary>
    public static void RemoveAbandoned(IStore store, BackupOwner owner, long now, CancellationToken token)
    {
        var abandoned = store.List(FolderOf(owner), token).Where(one => now - TimeOf(one) > AbandonedAfter).ToList();
        foreach (var file in abandoned)
        {
            store.Delete(file.Name, token);
        }
    }

    /// <summary>Returns why the store cannot take this many bytes, or null if it can.</summary>
    public string? FindObstacle(long bytes, CancellationToken token)
    {
        // On a volume, leave space for the archiver, and for the backup that is taken to undo this restore.
        if (store is DirectoryStore && new DriveInfo(store.Location).AvailableFreeSpace < 3 * bytes)
        {
            return $"{store.Location} has too little free space for the replayed shards";
        }

        var probe = $"{Prefix}{Now}.probe";
        var refusal = TransferException.Catch(() =>
        {
            RemoveAbandoned(store, owner, Now, token);
            store.Put(probe, new byte[1], token);
            store.Delete(probe, token);
        });
        token.ThrowIfCancellationRequested();
        return refusal is null ? null
            : refusal.IsTransient ? throw refusal
            : $"{store.Location} does not let it write and delete the replayed shards";
    }

    /// <summary>Returns the shards that earlier pods have replayed, by their index in the archived second.</summary>
    public Dictionary<int, ReplayedShard> Find(CancellationToken token)
    {
        var files = store.List(Prefix, token).ToList();
        var found =
            from file in files
            where file.Name.EndsWith(MetadataSuffix, StringComparison.Ordinal) && Now - TimeOf(file) < UsableFor
            let metadata = TryRead(file, token)
            where metadata is not null && files.Contains(new StoredFile(metadata.File, metadata.Bytes))
            select metadata;
        return found.DistinctBy(metadata => metadata.Shard).ToDictionary(
            metadata => metadata.Shard,
            metadata => new ReplayedShard(Open(metadata.File, metadata.Bytes, metadata.Sha256), metadata.Findings));
    }

    public RdbFile Write(int shard, Snapshot copy, CancellationToken token)
    {
        var name = $"{Prefix}{Now}.{shard}.rdb.zst{(key is null ? "" : ".enc")}";
        try
        {
            var (bytes, sha256) = SnapshotUpload.Write(copy, store, name, key, progress: null, token);
            return Open(name, bytes, sha256);
        }
        catch (TransferException)
        {
            // A partial file may have filled the volume.
            Remove(name);
            throw;
        }
    }

    /// <summary>Writes the metadata that lets a restore's later pods reuse a replayed shard's RDB file.</summary>
    public void WriteMetadata(int shard, ReplayedShard replayed, CancellationToken token)
    {
        var (name, bytes) = replayed.File.Stored;
        var metadata = new CachedShardMetadata(shard, name, bytes, replayed.File.Sha256!, replayed.Findings);
        using var compressed = new MemoryStream();
        using var plain = new MemoryStream(
            JsonSerializer.SerializeToUtf8Bytes(metadata, CachedShardJson.Default.CachedShardMetadata));
        FileCodec.Encode(plain, compressed, key);
        TransferException.Catch(() => store.Put($"{Prefix}{Now}.{shard}{MetadataSuffix}", compressed.ToArray(), token));
    }

    /// <summary>Deletes this restore's files. Any that cannot be deleted are cleaned up later as abandoned.</summary>
    public void Remove() => Remove(Prefix);

    static string FolderOf(BackupOwner owner) => $"{HistoryNames.OfData(owner)}replayed/";

    static long? TimeOf(StoredFile file) =>
        Path.GetFileName(file.Name).Split('.') is [_, var text, ..] && long.TryParse(text, out var time) ? time : null;

    void Remove(string prefix)
    {
        using var limit = new CancellationTokenSource(CleanupTimeout);
        TransferException.Catch(() =>
        {
            store.List(prefix, limit.Token).ToList().ForEach(file => store.Delete(file.Name, limit.Token));
            store.AbortUploads(prefix, _ => true, limit.Token);
        });
    }

    RdbFile Open(string name, long bytes, string sha256) => new(store, new(name, bytes), key) { Sha256 = sha256 };

    CachedShardMetadata? TryRead(StoredFile file, CancellationToken token)
    {
        try
        {
            using var stored = store.Read(file, token);
            using var plain = FileCodec.Decode(stored, key);
            return JsonSerializer.Deserialize(plain, CachedShardJson.Default.CachedShardMetadata);
        }
        catch (Exception error) when (error is JsonException or TransferException { IsTransient: false })
        {
            return null;
        }
    }
}

sealed record ReplayedShard(RdbFile File, ShardFindings Findings);

sealed record CachedShardMetadata(int Shard, string File, long Bytes, string Sha256, ShardFindings Findings);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(CachedShardMetadata))]
sealed partial class CachedShardJson : JsonSerializerContext;
