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

    [JsonPropertyName("spare")]
    public RetentionExemptions? Exemptions { get; init; }

    public bool IsPinned { get; init; }

    /// <summary>A warning from the operator for a backup Job to report, such as that retention was suspended.</summary>
    public string? Remark { get; init; }

    public JobSource? Source { get; init; }

    public bool AllowsEviction { get; init; }

    public bool HasLoader { get; init; }

    public InPlaceTask? InPlace { get; init; }

    /// <summary>Set if a new cluster has backups of its own, and so may take the place of a lost one.</summary>
    public RecoveryTask? Recovery { get; init; }

    /// <summary>The store of the cluster's own backups, if a restore needs it besides that of its source.</summary>
    [JsonIgnore]
    public BackupStore? OwnStore => InPlace?.UndoStore ?? Recovery?.Store;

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

/// <summary>What the Job of <c>spec.restoreFrom</c> needs to ask for the user's approval, and to check it.</summary>
/// <param name="Store">Where the cluster backs up to; null if that is the source's folder.</param>
public sealed record RecoveryTask(string ClusterUid, string? Approval, BackupStore? Store);

/// <summary>The extra instructions for the Job of a RedisRestore, which restores into a running cluster.</summary>
/// <param name="Run">The ID of this execution of the RedisRestore (<see cref="RestoreRun.Id"/>).</param>
public sealed record InPlaceTask(string Name, string Run, bool IsExact, string? Slots)
{
    /// <summary>Where to back up the cluster before a restore, so that it can be undone; null for no backup.</summary>
    public BackupStore? UndoStore { get; init; }

    /// <summary>Whether a restore of "latest" considers only backups taken in the cluster's own namespace.</summary>
    public bool IsOwnBackup { get; init; }

    /// <summary>When the cluster lost keys. If set, a restore of "latest" picks a backup from before then.</summary>
    public DateTimeOffset? LostAt { get; init; }

    public IReadOnlyList<string>? Except { get; init; }

    public bool? IsDryRun { get; init; }

    /// <summary>
    /// Whether the restore Job's pod settings come from the RedisCluster's <c>spec.backup.job</c> rather than the
    /// RedisRestore's <c>spec.from.job</c>, so that errors name the right field.
    /// </summary>
    public bool UsesBackupJob { get; init; }
}

/// <summary>
/// What backup retention considers besides its limits: the IDs of backups that were pinned against deletion, unpinned,
/// or released by the user from any protection, and the time of the last loss of keys.
/// </summary>
public sealed record RetentionExemptions(
    IReadOnlyList<string> Pinned,
    IReadOnlyList<string> Unpinned,
    IReadOnlyList<string> Released,
    DateTimeOffset? LostAt);

/// <summary>The backup, time or files that a restore Job loads, as in <see cref="RedisClusterRestore"/>.</summary>
public sealed record JobSource(string? Id, string? Cluster, IReadOnlyList<string> Files)
{
    public string? Time { get; init; }

    public int? Database { get; init; }

    public IReadOnlyList<string>? Keys { get; init; }

    public bool? StartEmptyIfNoBackup { get; init; }

    /// <param name="backup">The stored backup of the RedisBackup that the restore's spec names; null if none.</param>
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

    /// <summary>Whether a backup or restore Job's failure may be transient, so that its next pod may succeed.</summary>
    [JsonPropertyName("mayPass")]
    public bool IsTransient { get; init; }

    public StoredBackup? Backup { get; init; }

    /// <summary>When the backup that <c>slotwise backup delete</c> deleted had been taken, for the status.</summary>
    public DateTimeOffset? DeletedBackupTime { get; init; }

    /// <summary>The backups left after a Job deleted expired ones. Set on failure too, as that runs first.</summary>
    public KeptBackups? Kept { get; init; }

    /// <summary>For a RedisRestore in the mode Missing: the counts of the message, for the status.</summary>
    public AddedKeys? Counts { get; init; }

    /// <summary>A restore Job's warning that an earlier backup has many more keys than the restored one.</summary>
    [JsonPropertyName("fuller")]
    public string? LargerBackup { get; init; }

    /// <summary>A restore Job's warning that the backup store has writes newer than what it restored.</summary>
    public string? NewerHistory { get; init; }

    /// <summary>
    /// Whether a finished restore was asked for a specific backup ID or time, rather than the latest. It is recorded,
    /// as the spec may have changed since.
    /// </summary>
    [JsonPropertyName("wasNamed")]
    public bool? WasExplicit { get; init; }

    /// <summary>
    /// For a restore from a specified ID or time: a warning that it omits the writes to a cluster that was created
    /// after the backed-up one.
    /// </summary>
    public string? SuccessorWrites { get; init; }

    /// <summary>For a restore: the newer or larger backup or point in time that its warnings suggest.</summary>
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

/// <summary>How many of a source's keys a restore has added, and how many the cluster had already.</summary>
public sealed record AddedKeys(long Added, long Kept);

/// <summary>A backup in a store, which has been verified by reading it back.</summary>
/// <param name="Identity">Identifies the cluster; see <see cref="JobSecret.IdentityOf"/>.</param>
public sealed record StoredBackup(
    string Id, BackupStore Store, string Identity, DateTimeOffset TakenAt, long Keys, long Bytes, int Seconds)
{
    public bool Consistent { get; init; }

    public string? Verified { get; init; }
}

/// <summary>
/// Which of a cluster's backups are still in a store after expired ones were deleted: all taken from <c>Since</c> on,
/// plus the listed older ones.
/// </summary>
public sealed record KeptBackups(string Series, DateTimeOffset Since, IReadOnlyList<string> Older)
{
    /// <summary>The most backups that are listed by ID, as a Job's report is limited to 4 KiB.</summary>
    const int MaxIds = 8;
    const int MaxHashes = 150;

    /// <summary>Short hashes of older retained backups, whose full IDs do not fit into a Job's 4 KiB report.</summary>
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

    /// <summary>Whether retention deleted a backup: it is of this cluster and store, but not listed as kept.</summary>
    public bool Excludes(StoredBackup backup) =>
        backup.TakenAt < Since && !Older.Contains(backup.Id) && IsInSeries(backup) && !IsListedByHash(backup);

    bool IsInSeries(StoredBackup backup) => Series == SeriesIdOf(backup.Identity, backup.Store);

    bool IsListedByHash(StoredBackup backup) =>
        OlderHashes?.Contains(ShortHashOf(backup.Id), StringComparison.Ordinal) == true;

    static string ShortHashOf(string id) => ContentHash.Of(id)[..6];
}

/// <summary>A backup kept past its retention, as it is the last before keys were lost or fell sharply.</summary>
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
