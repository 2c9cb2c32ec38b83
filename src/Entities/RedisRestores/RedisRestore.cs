using System.Text.Json.Serialization.Metadata;
using Slotwise.Entities.Json;
using Slotwise.Kubernetes.Stored;

namespace Slotwise.Entities;

/// <summary>
/// Brings a backup into a running RedisCluster, once. In the mode Exact, or with a source that the cluster has not
/// made, it waits for the annotation slotwise.dev/approve-restore with the value of status.approval.
/// </summary>
[KubernetesEntity(
    Group = RedisClusterLabels.Group, ApiVersion = "v1beta1", Kind = "RedisRestore", PluralName = "redisrestores")]
public sealed record RedisRestore : KubernetesObject<RedisRestore>, IKubernetesObject<RedisRestore>
{
    public static readonly Annotation<string> Approve =
        new("slotwise.dev/approve-restore", StoredOn.RedisRestore, Lasts.UntilUserRemoves, Codecs.Text);

    public static JsonTypeInfo<RedisRestore> JsonTypeInfo => RedisClusterJson.Default.RedisRestore;

    public required RedisRestoreSpec Spec { get; init; }

    public RedisRestoreStatus? Status { get; init; }
}

/// <summary>What to restore. A change outside from.job ends a running restore, and asks for a new one.</summary>
public sealed record RedisRestoreSpec
{
    /// <summary>A RedisCluster in this namespace.</summary>
    [StringLength(40, MinimumLength = 1)]
    public required string Cluster { get; init; }

    /// <summary>Where the keys come from. Set one of backup, id, time and files.</summary>
    public required RedisRestoreSource From { get; init; }

    /// <summary>Only keys that match one of these patterns, such as cart:*. Without keys and slots, all keys.</summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<string>? Keys { get; init; }

    /// <summary>Only the keys of these slots, such as 0-5460,6000.</summary>
    [StringLength(65536, MinimumLength = 1)]
    public string? Slots { get; init; }

    /// <summary>Keys that match one of these patterns stay as they are, such as session:*.</summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<string>? Except { get; init; }

    /// <summary>What happens to the chosen keys that the cluster has.</summary>
    public RestoreMode Mode { get; init; }

    /// <summary>Whether it only checks the source, and counts what would change.</summary>
    public bool? DryRun { get; init; }

    /// <param name="own">The cluster's store.</param>
    public RedisClusterRestore ToRestoreFrom(BackupStore? own) => new()
    {
        Backup = From.Backup,
        Store = WithKey(From.Store ?? (From.Backup is null ? own : null)),
        Id = From.Id == RedisRestoreSource.BeforeLoss ? "latest" : From.Id,
        Time = From.Time,
        Cluster = From.Cluster ?? (From.Store is null ? Cluster : null),
        Files = From.Files,
        Database = From.Database,
        Keys = Keys,
        Job = From.Job,
    };

    public BackupStore? WithKey(BackupStore? store) =>
        store is not null && From.EncryptionSecret is { } former ? store with { EncryptionSecret = former } : store;
}

public enum RestoreMode
{
    /// <summary>Adds keys and overwrites none, while clients go on.</summary>
    Missing,

    /// <summary>Makes the chosen keys equal to the source, also by deleting. It refuses clients meanwhile.</summary>
    Exact,
}

/// <summary>The source of a RedisRestore.</summary>
public sealed record RedisRestoreSource
{
    public const string BeforeLoss = "before-loss";

    /// <summary>A RedisBackup in this namespace.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? Backup { get; init; }

    /// <summary>Where the id, the time or the files lie. By default, the cluster's spec.backup.store.</summary>
    public BackupStore? Store { get; init; }

    /// <summary>The source's encryption key, if it is not the one that its store or its RedisBackup names.</summary>
    public SecretKeyReference? EncryptionSecret { get; init; }

    /// <summary>
    /// A backup in the store, as slotwise backup list shows it. Or latest, or before-loss for the last backup or
    /// archived second from before the cluster lost a shard's keys. These two skip what restores have replaced.
    /// </summary>
    [StringLength(100, MinimumLength = 1)]
    public string? Id { get; init; }

    /// <summary>
    /// A second of the history in the store, with its zone, such as 2027-01-12T09:41:07Z. Or latest for the newest
    /// second, or the latest backup if that is newer.
    /// </summary>
    [StringLength(40, MinimumLength = 1)]
    public string? Time { get; init; }

    /// <summary>Whose latest backup or time is meant. In the cluster's own store, by default its own.</summary>
    [StringLength(63, MinimumLength = 1)]
    public string? Cluster { get; init; }

    /// <summary>RDB files, append-only files and data folders in the store, or archives of those.</summary>
    [MaxEntries(500)]
    [AtomicList]
    public IReadOnlyList<string>? Files { get; init; }

    /// <summary>The database that is restored. It arrives as database 0.</summary>
    [Range(0, int.MaxValue)]
    public int? Database { get; init; }

    /// <summary>The pod that restores. By default, as the cluster's spec.backup.job.</summary>
    public JobSettings? Job { get; init; }
}

/// <summary>How the restore goes.</summary>
public sealed record RedisRestoreStatus
{
    /// <summary>The metadata.generation that this status is about.</summary>
    public long? ObservedGeneration { get; init; }

    /// <summary>Ready, Reconciling and Stalled, as kstatus has them.</summary>
    [ListMap("type")]
    public IReadOnlyList<V1Condition> Conditions { get; init => field = value ?? []; } = [];

    /// <summary>Pending, Checking, AwaitingApproval, Running, Completed or Failed.</summary>
    public string? State { get; init; }

    /// <summary>The id of the backup or second that is read, or a checksum of the files.</summary>
    public string? Source { get; init; }

    /// <summary>The patterns of spec.except, if the operator knows that field.</summary>
    [AtomicList]
    public IReadOnlyList<string>? Except { get; init; }

    /// <summary>The keys that the cluster lacked at the check.</summary>
    public long? Added { get; init; }

    /// <summary>The keys that had another value or expiry at the check. 0 in the mode Missing.</summary>
    public long? Changed { get; init; }

    /// <summary>The chosen keys that only the cluster had at the check. 0 in the mode Missing.</summary>
    public long? Deleted { get; init; }

    /// <summary>The keys of the source that needed no change at the check.</summary>
    public long? Kept { get; init; }

    /// <summary>The value for the annotation slotwise.dev/approve-restore, while the restore waits for it.</summary>
    public string? Approval { get; init; }

    /// <summary>The id of the pinned backup that has the keys from before the restore.</summary>
    public string? UndoBackup { get; init; }
}
