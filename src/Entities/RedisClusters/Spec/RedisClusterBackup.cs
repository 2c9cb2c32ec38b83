using Cronos;

namespace Slotwise.Entities;

/// <summary>The store, schedule and retention of backups.</summary>
public sealed record RedisClusterBackup
{
    /// <summary>Set this to false to decline the backups that the operator's clusterDefaults would add.</summary>
    public bool? Enabled { get; init; }

    /// <summary>
    /// Where backups are stored. Set one of volume, s3 and azure, unless the operator's clusterDefaults has a store.
    /// </summary>
    public BackupStore Store { get; init => field = value ?? new(); } = new();

    /// <summary>
    /// A five-field cron schedule, such as "0 3 * * *". If unset, only a RedisBackup triggers a backup.
    /// </summary>
    [StringLength(200, MinimumLength = 1)]
    public string? Schedule { get; init; }

    /// <summary>The schedule's time zone, such as Europe/Berlin. Defaults to UTC.</summary>
    [StringLength(64, MinimumLength = 1)]
    public string? TimeZone { get; init; }

    /// <summary>
    /// Backup retention: a backup is kept while either limit covers it. The newest is always kept. Without limits, all
    /// are kept.
    /// </summary>
    public BackupsToKeep? Keep { get; init; }

    /// <summary>Archives every write to the store, for point-in-time recovery to any second.</summary>
    public ContinuousBackup? Continuous { get; init; }

    /// <summary>Pod settings for backup Jobs and the archiver.</summary>
    public JobSettings? Job { get; init; }

    /// <summary>The schedule's first time after that one; null without a valid schedule.</summary>
    public DateTimeOffset? NextAfter(DateTimeOffset time) => Schedule is not null
        && CronExpression.TryParse(Schedule, out var cron)
        && TimeZoneInfo.TryFindSystemTimeZoneById(TimeZone ?? "UTC", out var zone)
            ? cron.GetNextOccurrence(time, zone)?.ToUniversalTime()
            : null;
}

/// <summary>Continuous archiving of a cluster's writes.</summary>
public sealed record ContinuousBackup
{
    /// <summary>Whether the archiver runs. Disabling it deletes no files.</summary>
    public required bool Enabled { get; init; }

    /// <summary>The point-in-time recovery window, in days. Defaults to 7.</summary>
    [Range(1, 365)]
    public int? Days { get; init; }
}

/// <summary>Backup retention.</summary>
public sealed record BackupsToKeep
{
    /// <summary>Number of most recent backups to keep.</summary>
    [Range(1, 10000)]
    public int? Last { get; init; }

    /// <summary>Number of days to keep backups.</summary>
    [Range(1, 36500)]
    public int? Days { get; init; }
}

/// <summary>Pod settings for a backup or restore Job.</summary>
public sealed record JobSettings : IPodSettings
{
    /// <summary>An image of the operator's version. Defaults to the operator's own.</summary>
    [StringLength(1024, MinimumLength = 1)]
    public string? Image { get; init; }

    /// <summary>The service account whose identity is used to access the store. It needs no RBAC permissions.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? ServiceAccountName { get; init; }

    /// <summary>
    /// CPU and memory of the pod. By default, it requests 100m, and its memory request and limit are 128Mi plus 12Mi
    /// for each shard beyond three.
    /// </summary>
    public V1ResourceRequirements? Resources { get; init; }

    /// <summary>
    /// Scratch space for a restore's replay. By default, the pod requests as much ephemeral storage as a server's
    /// memory limit, up to 4Gi.
    /// </summary>
    public JobScratch? Scratch { get; init; }

    /// <summary>Additional labels of the Job and its pod.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? PodLabels { get; init; }

    /// <summary>Annotations of the pod, such as those of a service mesh.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? PodAnnotations { get; init; }

    /// <summary>Additional environment variables, such as HTTPS_PROXY.</summary>
    [MaxEntries(64)]
    [ListMap("name")]
    public IReadOnlyList<PodVariable>? Env { get; init; }

    /// <summary>Where the pod may run.</summary>
    public PodPlacement? Scheduling { get; init; }
}

/// <summary>Scratch space for the replay of a history or of append-only files.</summary>
public sealed record JobScratch
{
    /// <summary>
    /// The amount of scratch space, requested as ephemeral storage unless claimName is set. With more space, more
    /// shards share one download of the history.
    /// </summary>
    public required Quantity Size { get; init; }

    /// <summary>A PVC in this namespace to use instead of ephemeral storage. It must not be a store's PVC.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? ClaimName { get; init; }
}
