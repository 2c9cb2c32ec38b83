namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(
    Group = "node.k8s.io", ApiVersion = "v1", Kind = "RuntimeClass", PluralName = "runtimeclasses",
    Namespaced = false)]
public sealed record V1RuntimeClass : KubernetesObject<V1RuntimeClass>, IKubernetesObject<V1RuntimeClass>
{
    public static JsonTypeInfo<V1RuntimeClass> JsonTypeInfo => KubernetesJson.Default.V1RuntimeClass;
}
