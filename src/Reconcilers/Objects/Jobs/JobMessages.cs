using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The task that is passed to a Job: a restore if it has a source, otherwise a backup.</summary>
public sealed record JobTask(string Namespace, string Cluster, BackupStore Store)
{
    public const string Variable = "SLOTWISE_TASK";

    public DateTimeOffset ClusterCreatedAt { get; init; }

    public BackupsToKeep? Keep { get; init; }

    /// <summary>
    /// The retention limits if some backups are pinned. <see cref="Keep"/> is then null, so that an image unaware of
    /// pinned backups deletes nothing.
    /// </summary>
    [JsonPropertyName("keepBesidePins")]
    public BackupsToKeep? KeepUnpinned { get; init; }

    [JsonPropertyName("spare")]
    public RetentionExemptions? Exemptions { get; init; }

    public bool IsPinned { get; init; }

    /// <summary>A warning for the Job to include in its report.</summary>
    public string? Remark { get; init; }

    public JobSource? Source { get; init; }

    public bool AllowsEviction { get; init; }

    public bool HasLoader { get; init; }

    public InPlaceTask? InPlace { get; init; }

    /// <summary>
    /// The settings for replaying archived writes in a point-in-time restore; null if the pod has no loader container.
    /// </summary>
    public ReplayTask? Replay { get; init; }
}

/// <summary>
/// The resources of the loader container, and the configuration of the temporary servers in which it replays archived
/// writes for a point-in-time restore.
/// </summary>
/// <param name="Restore">An ID that is equal for all Jobs that may share replayed shards.</param>
/// <param name="Settings">The cluster's own <see cref="ReplaySettings"/>.</param>
public sealed record ReplayTask(string Restore, long? Memory, int? Processors, string Settings)
{
    public long? GivenScratch { get; init; }

    public long? RequestedScratch { get; init; }
}

/// <summary>The additional task fields for a RedisRestore, which restores into a running cluster.</summary>
/// <param name="Run">The <see cref="RestoreRun.Id"/>.</param>
public sealed record InPlaceTask(string Name, string Run, bool IsExact, string? Slots)
{
    /// <summary>The store for the pinned backup that can undo the restore; null if none is taken.</summary>
    public BackupStore? UndoStore { get; init; }

    /// <summary>Whether "latest" considers only backups from the cluster's own namespace.</summary>
    public bool IsOwnBackup { get; init; }

    /// <summary>When keys were lost. If set, "latest" considers only backups from before that time.</summary>
    public DateTimeOffset? LostAt { get; init; }

    public IReadOnlyList<string>? Except { get; init; }

    public bool? IsDryRun { get; init; }

    /// <summary>Whether the pod's settings are those of the cluster's <c>spec.backup.job</c>.</summary>
    public bool UsesBackupJob { get; init; }
}

/// <summary>
/// What backup retention considers besides its limits: the IDs of backups that were pinned against deletion, unpinned,
/// or released from the hold after a loss of keys, and the time of the last such loss.
/// </summary>
public sealed record RetentionExemptions(
    IReadOnlyList<string> Pinned,
    IReadOnlyList<string> Unpinned,
    IReadOnlyList<string> Released,
    DateTimeOffset? LostAt);

/// <summary>What a Job restores from. The fields are those of <see cref="RedisClusterRestore"/>.</summary>
public sealed record JobSource(string? Id, string? Cluster, IReadOnlyList<string> Files)
{
    public string? Time { get; init; }

    public int? Database { get; init; }

    public IReadOnlyList<string>? Keys { get; init; }

    public bool? StartEmptyIfNoBackup { get; init; }

    /// <summary>The name of a used field that older Job images (commit f3a98a99) would ignore; null if none.</summary>
    [JsonIgnore]
    public string? FieldNeedingNewImage =>
        Time is not null ? "restoreFrom.time"
        : Database is not null ? "restoreFrom.database"
        : Keys is [_, ..] ? "restoreFrom.keys"
        : StartEmptyIfNoBackup == true ? "restoreFrom.startEmptyIfNoBackup"
        : null;

    /// <param name="backup">The stored backup of the RedisBackup that the source refers to.</param>
    public static JobSource Of(RedisClusterRestore source, StoredBackup? backup) =>
        new(source.Id ?? backup?.Id, source.Cluster, source.Files ?? [])
        {
            Time = source.Time,
            Database = source.Database,
            Keys = source.Keys,
            StartEmptyIfNoBackup = source.StartEmptyIfNoBackup,
        };
}

/// <summary>
/// A Job's result, as its termination message (at most 4 KiB). A RedisBackup keeps it as an annotation.
/// </summary>
public sealed record JobReport(string Reason, string Message)
{
    public const string Completed = "Completed";
    public const string Expired = "Expired";
    public const string Restored = "Restored";
    public const string StartedEmpty = "StartedEmpty";

    public static readonly Codec<JobReport> Codec = new(Parse, report => report.ToJson());

    public static readonly Annotation<JobReport> Annotation =
        new("slotwise.dev/result", StoredOn.RedisBackup, Lasts.WithObject, Codec);

    /// <summary>Whether the failure may be transient, so that the Job's next pod may succeed.</summary>
    [JsonPropertyName("mayPass")]
    public bool IsTransient { get; init; }

    public StoredBackup? Backup { get; init; }

    /// <summary>When the backup was taken that <c>slotwise backup delete</c> has deleted.</summary>
    public DateTimeOffset? DeletedBackupTime { get; init; }

    /// <summary>The backups that retention kept. Set for a failed Job too, as retention runs first.</summary>
    public KeptBackups? Kept { get; init; }

    /// <summary>For a restore: a warning that an earlier backup has many more keys.</summary>
    [JsonPropertyName("fuller")]
    public string? LargerBackup { get; init; }

    /// <summary>For a restore: a warning that the store has newer writes than the restored keys.</summary>
    public string? NewerHistory { get; init; }

    /// <summary>For a restore: whether an ID or time was specified. The spec may have changed since.</summary>
    [JsonPropertyName("wasNamed")]
    public bool? WasExplicit { get; init; }

    /// <summary>
    /// For a restore from a specified ID or time: a warning that it omits the writes to a cluster that was created
    /// after the backed-up one.
    /// </summary>
    public string? SuccessorWrites { get; init; }

    /// <summary>For a restore: the backup or point in time with the newer writes that its warning is about.</summary>
    public string? SuggestedId { get; init; }

    /// <summary>
    /// For a restore: the restored backup or time. The cluster's later backups and history record it.
    /// </summary>
    public DataOrigin? Origin { get; init; }

    /// <summary>
    /// The name of the RedisBackup that this result belongs to, so that a copy under another name, which inherits the
    /// annotation, still takes a new backup.
    /// </summary>
    public string? Resource { get; init; }

    public static JobReport? Parse(string? text)
    {
        try
        {
            return text is ['{', ..] ? JsonSerializer.Deserialize(text, JobJson.Default.JobReport) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns a backup's result; null until it has finished. The result is an annotation, which unlike a status
    /// survives a namespace restore.
    /// </summary>
    public static JobReport? Of(RedisBackup backup) =>
        Annotation.Read(backup) is { } report && report.Resource == backup.Metadata.Name ? report : null;

    public string ToJson() => JsonSerializer.Serialize(this, JobJson.Default.JobReport);
}

/// <summary>A backup in a store, which has been verified by reading it back.</summary>
/// <param name="Identity">Identifies the cluster; see <see cref="JobSecret.IdentityOf"/>.</param>
public sealed record StoredBackup(
    string Id, BackupStore Store, string Identity, DateTimeOffset TakenAt, long Keys, long Bytes, int Seconds)
{
    public bool Consistent { get; init; }

    public string? Verified { get; init; }
}

/// <summary>The backups of one cluster in one store that retention kept: all since a time, plus older ones.</summary>
public sealed record KeptBackups(string Series, DateTimeOffset Since, IReadOnlyList<string> Older)
{
    /// <summary>The most backups that are listed by ID, as a Job's report is limited to 4 KiB.</summary>
    const int MaxIds = 8;
    const int MaxHashes = 150;

    /// <summary>Short hashes of the older backups whose IDs do not fit into the report.</summary>
    [JsonPropertyName("prints")]
    public string? OlderHashes { get; init; }

    public IReadOnlyList<HeldBackup>? Held { get; init; }

    /// <summary>
    /// Lists the kept backups within a Job's 4 KiB result. If even their hashes do not fit, none counts as deleted.
    /// </summary>
    public static KeptBackups Of(string series, DateTimeOffset since, IReadOnlyList<string> older) =>
        older.Count > MaxIds + MaxHashes ? new(series, default, [])
        : new(series, since, [.. older.TakeLast(MaxIds)])
        {
            OlderHashes = string.Join(' ', older.SkipLast(MaxIds).Select(ShortHashOf)),
        };

    public static string SeriesIdOf(string identity, BackupStore store) =>
        ContentHash.Of($"{identity} {StoreFingerprint.TextOf(store)}");

    /// <summary>Whether retention has deleted the backup: it is of this series, but is not among those kept.</summary>
    public bool Excludes(StoredBackup backup) =>
        backup.TakenAt < Since && !Older.Contains(backup.Id) && IsInSeries(backup) && !IsListedByHash(backup);

    bool IsInSeries(StoredBackup backup) => Series == SeriesIdOf(backup.Identity, backup.Store);

    bool IsListedByHash(StoredBackup backup) =>
        OlderHashes?.Contains(ShortHashOf(backup.Id), StringComparison.Ordinal) == true;

    static string ShortHashOf(string id) => ContentHash.Of(id)[..6];
}

/// <summary>A backup that retention holds, as it is the last before a loss or a sharp drop in keys.</summary>
public sealed record HeldBackup(string Id, long Keys);

/// <summary>How a Job reaches the servers. Its pod has no Kubernetes permissions to look that up.</summary>
public sealed record JobServers(int Port, RedisTls? Tls, IReadOnlyList<JobServer> Pods)
{
    public bool IsStandby { get; init; }

    public bool LackCpuRequest { get; init; }

    public DataOrigin? RestoredFrom { get; init; }
}

public sealed record JobServer(string Name, long? MemoryLimit);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(JobTask))]
[JsonSerializable(typeof(JobReport))]
[JsonSerializable(typeof(JobServers))]
[JsonSerializable(typeof(FollowTask))]
[JsonSerializable(typeof(WriteRecord))]
[SuppressMessage("ApiDesign", "RS0030", Justification = "Maps are only read, and keep the order of their text.")]
public sealed partial class JobJson : JsonSerializerContext;
