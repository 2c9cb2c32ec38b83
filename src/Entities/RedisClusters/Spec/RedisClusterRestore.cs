namespace Slotwise.Entities;

/// <summary>The initial data of a new cluster. Set backup, or store with one of id, time and files.</summary>
public sealed record RedisClusterRestore
{
    /// <summary>A RedisBackup in this namespace.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? Backup { get; init; }

    /// <summary>Where the backup or the files are stored. Set one of volume, s3 and azure.</summary>
    public BackupStore? Store { get; init; }

    /// <summary>The id of a backup in the store, as slotwise backup list shows it, or latest.</summary>
    [StringLength(100, MinimumLength = 1)]
    public string? Id { get; init; }

    /// <summary>
    /// The point in time to restore, with its time zone, such as 2027-01-12T09:41:07Z. Use latest for the newest
    /// archived second, or the latest backup if that is newer.
    /// </summary>
    [StringLength(40, MinimumLength = 1)]
    public string? Time { get; init; }

    /// <summary>
    /// The cluster whose latest backup or time is restored, if the store has several: its name, or a history's id.
    /// </summary>
    [StringLength(63, MinimumLength = 1)]
    public string? Cluster { get; init; }

    /// <summary>
    /// Starts the cluster empty if id or time is latest and the store has no backup and no history. One manifest then
    /// serves both the first install and a recovery. A store that cannot be read, or that has a damaged backup, never
    /// counts as empty.
    /// </summary>
    public bool? StartEmptyIfNoBackup { get; init; }

    /// <summary>
    /// RDB files, append-only files and data folders in the store, or tar, tar.gz and zip archives of them. Of a
    /// master's and its replica's copies, the newer is used. Otherwise the first file that has a key wins.
    /// </summary>
    [MaxEntries(500)]
    [AtomicList]
    public IReadOnlyList<string>? Files { get; init; }

    /// <summary>
    /// The database to restore into database 0. Other databases are skipped. If unset, keys outside database 0 stop the
    /// restore.
    /// </summary>
    [Range(0, int.MaxValue)]
    public int? Database { get; init; }

    /// <summary>Patterns of the keys to restore, such as cart:*. By default, all keys are restored.</summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<string>? Keys { get; init; }

    /// <summary>Pod settings for the restore Job.</summary>
    public JobSettings? Job { get; init; }
}
