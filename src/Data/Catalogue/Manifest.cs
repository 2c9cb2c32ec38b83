using System.Text.Json.Serialization;

namespace Slotwise.Data.Catalogue;

/// <summary>A backup's metadata, written last. docs/contributing/formats.md describes each field.</summary>
public sealed record Manifest
{
    public const string FileName = "manifest.json";
    public const int CurrentFormat = 1;

    public required int Format { get; init; }

    public required string Id { get; init; }

    public required string Namespace { get; init; }

    public required string Cluster { get; init; }

    public required DateTimeOffset TakenAt { get; init; }

    public required bool Consistent { get; init; }

    public string? WhyInconsistent { get; init; }

    public double PauseMilliseconds { get; init; }

    public bool Encrypted { get; init; }

    /// <summary>The RedisRestore that took this backup so that it can be undone.</summary>
    public string? BeforeRestore { get; init; }

    /// <summary>
    /// In a backup taken before a restore: the time that the restore goes back to. It is set only once the restore
    /// replaces all keys with an earlier state of this same cluster.
    /// </summary>
    public DateTimeOffset? RestoresTo { get; init; }

    /// <summary>
    /// What the restore in <c>BeforeRestore</c> replaced. Null until that restore changes keys, and in manifests
    /// written up to commit efe4e315.
    /// </summary>
    public Replacement? ReplacedBy { get; init; }

    public DataOrigin? RestoredFrom { get; init; }

    /// <summary>
    /// A hash of the masters' write counters after the shards forked. If a later hash is equal, no command has changed
    /// a key since. Null in manifests written up to commit 7130f71f.
    /// </summary>
    public string? Writes { get; init; }

    public required IReadOnlyList<ShardFile> Shards { get; init; }

    /// <summary>The backups exempt from retention; null in CLI backups and those written by commit f3a98a99.</summary>
    public ProtectedBackups? Spared { get; init; }

    public long Keys => Shards.Sum(shard => shard.Keys);

    public long Bytes => Shards.Sum(shard => shard.Bytes);

    public Verification Verified => Shards.Min(shard => shard.Verified);
}

/// <summary>The RDB file of one shard. Size and hash are those of the stored bytes.</summary>
public sealed record ShardFile(
    string File, string Slots, string Server, string ReplicationId, long Offset, long Bytes, string Sha256, long Keys)
{
    public Verification Verified { get; init; }
}

public enum Verification
{
    /// <summary>The backup file's checksums match, but its RDB format is unknown, so no record was parsed.</summary>
    Checksums,

    /// <summary>The backup file's checksums match, and every RDB record in it parses.</summary>
    Records,
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true,
    WriteIndented = true)]
[JsonSerializable(typeof(Manifest[]))]
public sealed partial class ManifestJson : JsonSerializerContext;
