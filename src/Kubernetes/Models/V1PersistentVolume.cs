namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(ApiVersion = "v1", Kind = "PersistentVolume", PluralName = "persistentvolumes", Namespaced = false)]
public sealed record V1PersistentVolume : KubernetesObject<V1PersistentVolume>, IKubernetesObject<V1PersistentVolume>
{
    public static JsonTypeInfo<V1PersistentVolume> JsonTypeInfo => KubernetesJson.Default.V1PersistentVolume;

    public V1PersistentVolumeSpec? Spec { get; init; }
}

public sealed record V1PersistentVolumeSpec(
    V1VolumeNodeAffinity? NodeAffinity = null, string? PersistentVolumeReclaimPolicy = null);

/// <param name="Required">The nodes that can mount the volume; null for all.</param>
public sealed record V1VolumeNodeAffinity(V1NodeSelector? Required = null);
