namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(Group = "batch", ApiVersion = "v1", Kind = "Job", PluralName = "jobs")]
public sealed record V1Job : KubernetesObject<V1Job>, IKubernetesObject<V1Job>
{
    public static JsonTypeInfo<V1Job> JsonTypeInfo => KubernetesJson.Default.V1Job;

    public V1JobSpec? Spec { get; init; }

    public V1JobStatus? Status { get; init; }
}

public sealed record V1JobSpec(
    V1PodTemplateSpec? Template,
    int? BackoffLimit,
    long? ActiveDeadlineSeconds,
    V1PodFailurePolicy? PodFailurePolicy = null);

public sealed record V1PodFailurePolicy(IReadOnlyList<V1PodFailurePolicyRule>? Rules);

public sealed record V1PodFailurePolicyRule(string? Action, IReadOnlyList<V1Condition>? OnPodConditions = null);

public sealed record V1JobStatus(IReadOnlyList<V1Condition>? Conditions = null);
