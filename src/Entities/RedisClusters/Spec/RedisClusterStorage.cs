namespace Slotwise.Entities;

/// <summary>The volume of each server.</summary>
public sealed record RedisClusterStorage
{
    const string SizePattern =
        "^([0-9]*[1-9][0-9]*(\\.[0-9]*)?|[0-9]*\\.[0-9]*[1-9][0-9]*)([kMGTPE]|[KMGTPE]i|[eE][0-9]{1,2})?$";

    const string SizeMessage = "must be a size above zero in Kubernetes' units, such as 500Mi: write 2Gi, not 2GB";

    /// <summary>
    /// Size of each volume, such as 10Gi. Volumes grow in place where their class allows it. A smaller size gives each
    /// server a new volume, replicas first. An append-only file takes up to three times the memory limit while it is
    /// rewritten.
    /// </summary>
    [StringLength(32)]
    [RegularExpression(SizePattern, ErrorMessage = SizeMessage)]
    public required Quantity Size { get; init; }

    /// <summary>
    /// With this field, all volumes grow by half whenever one of them is 80 % full, up to this size. The storage class
    /// has to allow that.
    /// </summary>
    [StringLength(32)]
    [RegularExpression(SizePattern, ErrorMessage = SizeMessage)]
    public Quantity? MaxSize { get; init; }

    /// <summary>
    /// The storage class, or the default one of the Kubernetes cluster. An empty text asks for none, hence for volumes
    /// that were made by hand. A change gives each server a new volume, replicas first.
    /// </summary>
    [StringLength(253)]
    public string? StorageClassName { get; init; }

    /// <summary>Whether the volumes are kept or deleted when the RedisCluster is deleted. A new one of the same name, with at least as many shards, takes kept volumes and their keys over.</summary>
    public VolumeRetention WhenDeleted { get; init; }

    /// <summary>
    /// Whether the volumes of shards and replicas that are removed from now on are kept or deleted. A removed shard's volumes hold no keys, as it was emptied before; those
    /// of a removed replica hold copies.
    /// </summary>
    public VolumeRetention WhenScaled { get; init; }
}

/// <summary>What becomes of a volume that is no longer used.</summary>
public enum VolumeRetention
{
    Retain,
    Delete,
}
