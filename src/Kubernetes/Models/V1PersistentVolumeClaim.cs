namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(ApiVersion = "v1", Kind = "PersistentVolumeClaim", PluralName = "persistentvolumeclaims")]
public sealed record V1PersistentVolumeClaim
    : KubernetesObject<V1PersistentVolumeClaim>, IKubernetesObject<V1PersistentVolumeClaim>
{
    public static JsonTypeInfo<V1PersistentVolumeClaim> JsonTypeInfo => KubernetesJson.Default.V1PersistentVolumeClaim;

    public V1PersistentVolumeClaimSpec? Spec { get; init; }

    public V1PersistentVolumeClaimStatus? Status { get; init; }
}

public sealed record V1PersistentVolumeClaimSpec(
    IReadOnlyList<string>? AccessModes = null,
    V1ResourceRequirements? Resources = null,
    string? StorageClassName = null,
    string? VolumeMode = null,
    string? VolumeName = null,
    V1TypedObjectReference? DataSource = null,
    V1TypedObjectReference? DataSourceRef = null,
    V1LabelSelector? Selector = null);

/// <summary>What a new volume is filled from, such as a VolumeSnapshot.</summary>
public sealed record V1TypedObjectReference(string? ApiGroup = null, string? Kind = null, string? Name = null);

public sealed record V1PersistentVolumeClaimStatus
{
    public string? Phase { get; init; }

    public IReadOnlyList<string>? AccessModes { get; init; }

    /// <summary>The real size; it follows the requested one once the volume has grown.</summary>
    public IReadOnlyDictionary<string, Quantity>? Capacity { get; init; }

    /// <summary>Such as <c>FileSystemResizePending</c>.</summary>
    public IReadOnlyList<V1Condition>? Conditions { get; init; }
}
