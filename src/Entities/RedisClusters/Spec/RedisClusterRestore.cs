namespace Slotwise.Entities;

/// <summary>What a new cluster is filled with: backup, or store with one of id, time and files.</summary>
public sealed record RedisClusterRestore
{
    /// <summary>A RedisBackup in this namespace.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? Backup { get; init; }

    /// <summary>Where the backup or the files lie. Set one of volume, s3 and azure.</summary>
    public BackupStore? Store { get; init; }

    /// <summary>A backup in the store, as slotwise backup list shows it, or latest.</summary>
    [StringLength(100, MinimumLength = 1)]
    public string? Id { get; init; }

    /// <summary>
    /// A second of the history in the store, with its zone, such as 2027-01-12T09:41:07Z. Or latest for the newest
    /// second, or the latest backup if that is newer.
    /// </summary>
    [StringLength(40, MinimumLength = 1)]
    public string? Time { get; init; }

    /// <summary>Whose latest backup or time is meant, where the store has several: a name, or a history's id.</summary>
    [StringLength(63, MinimumLength = 1)]
    public string? Cluster { get; init; }

    /// <summary>
    /// With the id or time latest: the cluster starts empty if the store has no backup and no history, so that one
    /// manifest serves the first install and a recovery. A store that cannot be read, or that has a damaged backup,
    /// never counts as empty.
    /// </summary>
    public bool? StartEmptyIfNoBackup { get; init; }

    /// <summary>
    /// RDB files, append-only files and data folders in the store, or tar, tar.gz and zip archives of those. Of a
    /// master and its replica, the newer copy counts. Otherwise the first file that has a key wins.
    /// </summary>
    [MaxEntries(500)]
    [AtomicList]
    public IReadOnlyList<string>? Files { get; init; }

    /// <summary>
    /// The database that is restored. It arrives as database 0, and the others stay behind. Without it, keys outside
    /// database 0 stop the restore.
    /// </summary>
    [Range(0, int.MaxValue)]
    public int? Database { get; init; }

    /// <summary>Only keys that match one of these patterns are restored, such as cart:*. By default, all are.</summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<string>? Keys { get; init; }

    /// <summary>The pod that restores.</summary>
    public JobSettings? Job { get; init; }
}
