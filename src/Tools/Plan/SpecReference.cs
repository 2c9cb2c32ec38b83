namespace Slotwise.Tools.Plan;

/// <summary>
/// An object, namespaced or cluster-scoped, that a spec field such as <c>spec.backup.store.volume.claimName</c> names.
/// The key is one that a Secret must have, or null if the object only has to exist.
/// </summary>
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
