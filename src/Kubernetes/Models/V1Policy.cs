namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(Group = "policy", ApiVersion = "v1", Kind = "PodDisruptionBudget", PluralName = "poddisruptionbudgets")]
public sealed record V1PodDisruptionBudget
    : KubernetesObject<V1PodDisruptionBudget>, IKubernetesObject<V1PodDisruptionBudget>
{
    public static JsonTypeInfo<V1PodDisruptionBudget> JsonTypeInfo => KubernetesJson.Default.V1PodDisruptionBudget;

    public V1PodDisruptionBudgetSpec? Spec { get; init; }

    public V1PodDisruptionBudgetStatus? Status { get; init; }
}

public sealed record V1PodDisruptionBudgetSpec(IntOrString? MaxUnavailable = null, V1LabelSelector? Selector = null);

public sealed record V1PodDisruptionBudgetStatus
{
    public long? ObservedGeneration { get; init; }

    public int CurrentHealthy { get; init; }

    public int DesiredHealthy { get; init; }

    public int DisruptionsAllowed { get; init; }

    public int ExpectedPods { get; init; }

    /// <summary>The pods that still run although their eviction was admitted, with the time of each.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset>? DisruptedPods { get; init; }

    public IReadOnlyList<V1Condition>? Conditions { get; init; }
}

[KubernetesEntity(Group = "networking.k8s.io", ApiVersion = "v1", Kind = "NetworkPolicy", PluralName = "networkpolicies")]
public sealed record V1NetworkPolicy : KubernetesObject<V1NetworkPolicy>, IKubernetesObject<V1NetworkPolicy>
{
    public static JsonTypeInfo<V1NetworkPolicy> JsonTypeInfo => KubernetesJson.Default.V1NetworkPolicy;

    public V1NetworkPolicySpec? Spec { get; init; }
}

public sealed record V1NetworkPolicySpec
{
    public V1LabelSelector PodSelector { get; init => field = value ?? new(); } = new();

    public IReadOnlyList<string>? PolicyTypes { get; init; }

    public IReadOnlyList<V1NetworkPolicyIngressRule>? Ingress { get; init; }
}

public sealed record V1NetworkPolicyIngressRule
{
    [JsonPropertyName("from")]
    public IReadOnlyList<V1NetworkPolicyPeer>? FromProperty { get; init; }

    public IReadOnlyList<V1NetworkPolicyPort>? Ports { get; init; }
}

/// <summary>Pods or addresses that may connect.</summary>
public sealed record V1NetworkPolicyPeer
{
    /// <summary>The pods; all of them if only namespaceSelector is given.</summary>
    public V1LabelSelector? PodSelector { get; init; }

    /// <summary>The namespaces of these pods; by default that of the policy.</summary>
    public V1LabelSelector? NamespaceSelector { get; init; }

    /// <summary>Addresses, instead of the two selectors.</summary>
    public V1IPBlock? IpBlock { get; init; }
}

/// <summary>A range of addresses.</summary>
public sealed record V1IPBlock
{
    /// <summary>The range, such as 192.0.2.0/24.</summary>
    public required string Cidr { get; init; }

    /// <summary>Smaller ranges within it that are left out.</summary>
    public IReadOnlyList<string>? Except { get; init; }
}

public sealed record V1NetworkPolicyPort(IntOrString? Port = null, string? Protocol = null);
