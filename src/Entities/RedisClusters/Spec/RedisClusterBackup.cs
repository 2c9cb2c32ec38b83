using Cronos;

namespace Slotwise.Entities;

/// <summary>Where backups go, when they are made, and which stay.</summary>
public sealed record RedisClusterBackup
{
    /// <summary>Where backups go. Set one of volume, s3 and azure.</summary>
    public required BackupStore Store { get; init; }

    /// <summary>Five fields of cron, such as "0 3 * * *". Without it, only a RedisBackup makes a backup.</summary>
    [StringLength(200, MinimumLength = 1)]
    public string? Schedule { get; init; }

    /// <summary>The zone of the schedule, such as Europe/Berlin. By default UTC.</summary>
    [StringLength(64, MinimumLength = 1)]
    public string? TimeZone { get; init; }

    /// <summary>A backup stays while either limit keeps it, and the newest always. Without limits, all stay.</summary>
    public BackupsToKeep? Keep { get; init; }

    /// <summary>Archives every write to the store, so that any second can be restored.</summary>
    public ContinuousBackup? Continuous { get; init; }

    /// <summary>The pod that makes a backup, and that of the archiver.</summary>
    public JobSettings? Job { get; init; }

    /// <summary>The schedule's first time after that one; null without a valid schedule.</summary>
    public DateTimeOffset? NextAfter(DateTimeOffset time) => Schedule is not null
        && CronExpression.TryParse(Schedule, out var cron)
        && TimeZoneInfo.TryFindSystemTimeZoneById(TimeZone ?? "UTC", out var zone)
            ? cron.GetNextOccurrence(time, zone)?.ToUniversalTime()
            : null;
}

/// <summary>The history of a cluster's writes.</summary>
public sealed record ContinuousBackup
{
    /// <summary>Whether an archiver runs. Switching it off deletes no file.</summary>
    public required bool Enabled { get; init; }

    /// <summary>For how many days a second can be restored. By default 7.</summary>
    [Range(1, 365)]
    public int? Days { get; init; }
}

/// <summary>Which backups stay.</summary>
public sealed record BackupsToKeep
{
    /// <summary>So many of the newest backups.</summary>
    [Range(1, 10000)]
    public int? Last { get; init; }

    /// <summary>The backups of so many days.</summary>
    [Range(1, 36500)]
    public int? Days { get; init; }
}

/// <summary>The pod of a Job that carries keys.</summary>
public sealed record JobSettings : IPodSettings
{
    /// <summary>An image of Slotwise. By default, the operator's own.</summary>
    [StringLength(1024, MinimumLength = 1)]
    public string? Image { get; init; }

    /// <summary>The service account whose identity reaches the store. It needs no RBAC permissions.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? ServiceAccountName { get; init; }

    /// <summary>By default, the pod requests 100m, and has 128Mi and 12Mi for each shard beyond three.</summary>
    public V1ResourceRequirements? Resources { get; init; }

    /// <summary>
    /// The disk on which a restore replays. By default, its pod requests as much of the node's disk as a server has
    /// memory, up to 4Gi.
    /// </summary>
    public JobScratch? Scratch { get; init; }

    /// <summary>Further labels of the Job and its pod.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? PodLabels { get; init; }

    /// <summary>Annotations of the pod, such as those of a service mesh.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? PodAnnotations { get; init; }

    /// <summary>Further environment variables, such as HTTPS_PROXY.</summary>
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
    /// The pod requests so much ephemeral storage, unless it has a PVC. The more there is, the more shards share one
    /// download of the history.
    /// </summary>
    public required Quantity Size { get; init; }

    /// <summary>A PVC in this namespace, in place of the node's disk. It must not be that of a store.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? ClaimName { get; init; }
}
