namespace Slotwise.Tools.Plan;

/// <summary>An object that a field of the spec names, in the cluster's namespace or cluster-scoped.</summary>
/// <param name="Field">The path of the field, such as <c>spec.backup.store.volume.claimName</c>.</param>
/// <param name="Kind">The object's kind.</param>
/// <param name="Name">The object's name.</param>
/// <param name="Key">The key that a Secret must have; null if the object only has to exist.</param>
public sealed record SpecReference(string Field, string Kind, string Name, string? Key = null)
{
    public const string Secret = "Secret";
    public const string ConfigMap = "ConfigMap";
    public const string Claim = "PersistentVolumeClaim";
    public const string ServiceAccount = "ServiceAccount";
    public const string StorageClass = "StorageClass";
    public const string PriorityClass = "PriorityClass";
    public const string RuntimeClass = "RuntimeClass";
    public const string Backup = "RedisBackup";
    public const string Cluster = "RedisCluster";

    /// <summary>The object as <c>KIND/NAME</c>.</summary>
    public string Target => $"{Kind}/{Name}";
}
