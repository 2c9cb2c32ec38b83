namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(
    Group = "autoscaling",
    ApiVersion = "v1",
    Kind = "HorizontalPodAutoscaler",
    PluralName = "horizontalpodautoscalers")]
public sealed record V1HorizontalPodAutoscaler
    : KubernetesObject<V1HorizontalPodAutoscaler>, IKubernetesObject<V1HorizontalPodAutoscaler>
{
    public static JsonTypeInfo<V1HorizontalPodAutoscaler> JsonTypeInfo =>
        KubernetesJson.Default.V1HorizontalPodAutoscaler;

    public V1HorizontalPodAutoscalerSpec? Spec { get; init; }
}

public sealed record V1HorizontalPodAutoscalerSpec(V1ScaleTarget? ScaleTargetRef = null);

public sealed record V1ScaleTarget(string? Kind = null, string? Name = null);
