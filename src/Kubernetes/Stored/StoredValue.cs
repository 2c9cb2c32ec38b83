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

/// <summary>The kinds of Kubernetes objects on which the operator stores a piece of its state.</summary>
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

/// <summary>How long a piece of state, such as an annotation, stays on its Kubernetes object.</summary>
public enum Lasts
{
    /// <summary>The stored value may be overwritten, but is deleted only with its Kubernetes object.</summary>
    WithObject,

    /// <summary>The operator removes the stored value when the work is done, or the feature is turned off.</summary>
    WhileNeeded,

    /// <summary>The stored value belongs to the user. The operator neither changes nor removes it.</summary>
    UntilUserRemoves,

    /// <summary>The value exists only in memory during one reconcile, and is never sent to the API server.</summary>
    OneReconcile,
}
