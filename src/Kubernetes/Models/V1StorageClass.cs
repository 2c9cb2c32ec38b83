namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(
    Group = "storage.k8s.io", ApiVersion = "v1", Kind = "StorageClass", PluralName = "storageclasses",
    Namespaced = false)]
public sealed record V1StorageClass : KubernetesObject<V1StorageClass>, IKubernetesObject<V1StorageClass>
{
    public static JsonTypeInfo<V1StorageClass> JsonTypeInfo => KubernetesJson.Default.V1StorageClass;

    public bool IsDefault() =>
        Metadata.Annotations?.GetValueOrDefault("storageclass.kubernetes.io/is-default-class") == "true";
}
