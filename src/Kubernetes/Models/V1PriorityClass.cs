namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(
    Group = "scheduling.k8s.io", ApiVersion = "v1", Kind = "PriorityClass", PluralName = "priorityclasses",
    Namespaced = false)]
public sealed record V1PriorityClass : KubernetesObject<V1PriorityClass>, IKubernetesObject<V1PriorityClass>
{
    public static JsonTypeInfo<V1PriorityClass> JsonTypeInfo => KubernetesJson.Default.V1PriorityClass;
}
