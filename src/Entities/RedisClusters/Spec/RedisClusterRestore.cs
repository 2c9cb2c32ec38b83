namespace Slotwise.Entities;

/// <summary>What a new cluster is filled with: backup, or store with id, or store with files.</summary>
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

    /// <summary>Whose latest backup is meant, where the store has those of several clusters.</summary>
    [StringLength(40, MinimumLength = 1)]
    public string? Cluster { get; init; }

    /// <summary>
    /// RDB files in the store: plain, gzipped or packed with zstd. The first file that has a key wins.
    /// </summary>
    [MaxEntries(500)]
    [AtomicList]
    public IReadOnlyList<string>? Files { get; init; }

    /// <summary>The pod that restores.</summary>
    public JobSettings? Job { get; init; }
}
