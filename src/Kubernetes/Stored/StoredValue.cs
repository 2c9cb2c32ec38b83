namespace Slotwise.Kubernetes.Stored;

/// <summary>
/// Declares state that is stored on a Kubernetes object. Declarations are static fields, next to their value's type if
/// it has its own. A test compares them with the tables in docs/contributing/formats.md.
/// </summary>
public abstract class StoredValue(string name, StoredOn storedOn, Lasts lifetime)
{
    public string Name => name;

    public StoredOn StoredOn => storedOn;

    public Lasts Lifetime => lifetime;

    public sealed override string ToString() => name;
}

/// <summary>The objects that hold a <see cref="StoredValue"/>.</summary>
[Flags]
public enum StoredOn
{
    RedisCluster = 1 << 0,
    RedisBackup = 1 << 1,
    Crd = 1 << 2,
    AppliedObject = 1 << 3,
    StatefulSet = 1 << 4,
    FirstStatefulSet = 1 << 5,
    PodTemplate = 1 << 6,
    Pod = 1 << 7,
    Claim = 1 << 8,
    ConfigMap = 1 << 9,
    Credentials = 1 << 10,
    PodService = 1 << 11,
    Job = 1 << 12,
    RedisRestore = 1 << 13,
}

/// <summary>The lifetime of a <see cref="StoredValue"/>.</summary>
public enum Lasts
{
    /// <summary>It may be overwritten, but is deleted only with its object.</summary>
    WithObject,

    /// <summary>The operator removes it when its work is done, or its feature is off.</summary>
    WhileNeeded,

    /// <summary>The user owns it, and the operator does not change it.</summary>
    UntilUserRemoves,

    /// <summary>It exists only in memory during one reconcile, and never reaches the API server.</summary>
    OneReconcile,
}
