using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>What a Job is to do: a restore if it has a source, and else a backup.</summary>
public sealed record JobTask(string Namespace, string Cluster, BackupStore Store)
{
    public const string Variable = "SLOTWISE_TASK";

    public DateTimeOffset ClusterCreatedAt { get; init; }

    public BackupsToKeep? Keep { get; init; }

    /// <summary>Replaces <see cref="Keep"/>, so that an image that knows no pins deletes nothing.</summary>
    public BackupsToKeep? KeepBesidePins { get; init; }

    public BackupsToSpare? Spare { get; init; }

    public bool IsPinned { get; init; }

    /// <summary>For the report.</summary>
    public string? Remark { get; init; }

    public JobSource? Source { get; init; }

    public bool AllowsEviction { get; init; }

    public bool HasLoader { get; init; }

    public InPlaceTask? InPlace { get; init; }

    /// <summary>Null without a loader.</summary>
    public ReplayTask? Replay { get; init; }
}

/// <summary>What the container of the loader may use, and how its servers are set.</summary>
/// <param name="Restore">Is the same for all Jobs that may share replayed shards.</param>
/// <param name="Settings">The cluster's own <see cref="ReplaySettings"/>.</param>
public sealed record ReplayTask(string Restore, long? Memory, int? Processors, string Settings)
{
    public long? GivenScratch { get; init; }

    public long? RequestedScratch { get; init; }
}

/// <summary>What a RedisRestore adds to a restore's task.</summary>
/// <param name="Run">See <see cref="RestoreRun.Id"/>.</param>
public sealed record InPlaceTask(string Name, string Run, bool IsExact, string? Slots)
{
    /// <summary>Where the pinned backup goes; null if none is made.</summary>
    public BackupStore? UndoStore { get; init; }

    /// <summary>Whether the latest backup has to be of the cluster's own namespace.</summary>
    public bool IsOwnBackup { get; init; }

    /// <summary>The latest backup has to be older.</summary>
    public DateTimeOffset? LostAt { get; init; }

    public IReadOnlyList<string>? Except { get; init; }

    public bool? IsDryRun { get; init; }

    /// <summary>Whether the pod's settings are those of the cluster's <c>spec.backup.job</c>.</summary>
    public bool UsesBackupJob { get; init; }
}

/// <summary>What retention has to know besides its limits: ids of backups, and the last loss of keys.</summary>
public sealed record BackupsToSpare(
    IReadOnlyList<string> Pinned,
    IReadOnlyList<string> Unpinned,
    IReadOnlyList<string> Released,
    DateTimeOffset? LostAt);

/// <summary>As in <see cref="RedisClusterRestore"/>.</summary>
public sealed record JobSource(string? Id, string? Cluster, IReadOnlyList<string> Files)
{
    public string? Time { get; init; }

    public int? Database { get; init; }

    public IReadOnlyList<string>? Keys { get; init; }

    public bool? StartEmptyIfNoBackup { get; init; }

    /// <summary>A field that an image of commit f3a98a99 would ignore.</summary>
    [JsonIgnore]
    public string? NewField =>
        Time is not null ? "restoreFrom.time"
        : Database is not null ? "restoreFrom.database"
        : Keys is [_, ..] ? "restoreFrom.keys"
        : StartEmptyIfNoBackup == true ? "restoreFrom.startEmptyIfNoBackup"
        : null;

    /// <param name="backup">That of the RedisBackup which the source names.</param>
    public static JobSource Of(RedisClusterRestore source, StoredBackup? backup) =>
        new(source.Id ?? backup?.Id, source.Cluster, source.Files ?? [])
        {
            Time = source.Time,
            Database = source.Database,
            Keys = source.Keys,
            StartEmptyIfNoBackup = source.StartEmptyIfNoBackup,
        };
}

/// <summary>The last words of a Job's container, which may have 4 KiB. A RedisBackup keeps them as a note.</summary>
public sealed record JobReport(string Reason, string Message)
{
    public const string Completed = "Completed";
    public const string Expired = "Expired";
    public const string Restored = "Restored";
    public const string StartedEmpty = "StartedEmpty";

    public static readonly Codec<JobReport> Codec = new(Parse, report => report.ToJson());

    public static readonly Annotation<JobReport> Annotation =
        new("slotwise.dev/result", Carrier.RedisBackup, Lasts.WithObject, Codec);

    /// <summary>Whether the Job's next pod may succeed where this one has failed.</summary>
    public bool MayPass { get; init; }

    public StoredBackup? Backup { get; init; }

    /// <summary>When the backup was taken that <c>slotwise backup delete</c> has deleted.</summary>
    public DateTimeOffset? DeletedBackupTime { get; init; }

    /// <summary>Also of a Job that has failed, as retention comes before the copy.</summary>
    public KeptBackups? Kept { get; init; }

    /// <summary>Of a restore: says that an earlier backup has many more keys.</summary>
    public string? Fuller { get; init; }

    /// <summary>Of a restore: names writes in the store that the restored keys lack.</summary>
    public string? NewerHistory { get; init; }

    /// <summary>Of a restore: whether its id or time was named. The spec may have changed since.</summary>
    public bool? WasNamed { get; init; }

    /// <summary>Of a restore from a named id or time: names the writes of a later cluster.</summary>
    public string? SuccessorWrites { get; init; }

    /// <summary>The backup or second that the user may have wanted, by these warnings.</summary>
    public string? SuggestedId { get; init; }

    /// <summary>Of a restore. The cluster's backups and its history get it.</summary>
    public DataOrigin? Origin { get; init; }

    /// <summary>
    /// The RedisBackup that has this note. A copy of its manifest under another name is a new backup.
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
    /// Null until the backup has ended. A note, unlike a status, comes back with a restored namespace.
    /// </summary>
    public static JobReport? Of(RedisBackup backup) =>
        Annotation.Read(backup) is { } report && report.Resource == backup.Metadata.Name ? report : null;

    public string ToJson() => JsonSerializer.Serialize(this, JobJson.Default.JobReport);
}

/// <summary>A backup that was read back.</summary>
/// <param name="Identity">See <see cref="JobSecret.IdentityOf"/>.</param>
public sealed record StoredBackup(
    string Id, BackupStore Store, string Identity, DateTimeOffset TakenAt, long Keys, long Bytes, int Seconds)
{
    public bool Consistent { get; init; }

    public string? Verified { get; init; }
}

/// <summary>What retention has left of one cluster in one store: all since a time, and these older ones.</summary>
public sealed record KeptBackups(string Series, DateTimeOffset Since, IReadOnlyList<string> Older)
{
    /// <summary>The report of a Job has 4 KiB.</summary>
    const int MostNamed = 8;
    const int MostPrints = 150;

    /// <summary>Short hashes of the older backups for whose names there is no room.</summary>
    public string? Prints { get; init; }

    public IReadOnlyList<HeldBackup>? Held { get; init; }

    /// <summary>Beyond the room for hashes, nothing is said to have gone.</summary>
    public static KeptBackups Of(string series, DateTimeOffset since, IReadOnlyList<string> older) =>
        older.Count > MostNamed + MostPrints ? new(series, default, [])
        : new(series, since, [.. older.TakeLast(MostNamed)])
        {
            Prints = string.Join(' ', older.SkipLast(MostNamed).Select(PrintOf)),
        };

    public static string SeriesOf(string identity, BackupStore store) =>
        ContentHash.Of($"{identity} {StoreSeries.TextOf(store)}");

    public bool Lack(StoredBackup backup) =>
        backup.TakenAt < Since && !Older.Contains(backup.Id) && Series == SeriesOf(backup.Identity, backup.Store)
        && Prints?.Contains(PrintOf(backup.Id), StringComparison.Ordinal) != true;

    static string PrintOf(string id) => ContentHash.Of(id)[..6];
}

/// <summary>The last backup from before a loss or a sharp fall in keys.</summary>
public sealed record HeldBackup(string Id, long Keys);

/// <summary>How a Job reaches the servers. Its pod has no rights in Kubernetes.</summary>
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
