namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(ApiVersion = "v1", Kind = "ResourceQuota", PluralName = "resourcequotas")]
public sealed record V1ResourceQuota : KubernetesObject<V1ResourceQuota>, IKubernetesObject<V1ResourceQuota>
{
    public static JsonTypeInfo<V1ResourceQuota> JsonTypeInfo => KubernetesJson.Default.V1ResourceQuota;

    public V1ResourceQuotaSpec? Spec { get; init; }

    public V1ResourceQuotaStatus? Status { get; init; }
}

public sealed record V1ResourceQuotaSpec(IReadOnlyList<string>? Scopes = null, V1ScopeSelector? ScopeSelector = null);

public sealed record V1ScopeSelector(IReadOnlyList<V1ScopeRequirement>? MatchExpressions = null);

public sealed record V1ScopeRequirement(
    string? ScopeName = null,
    string? Operator = null,
    IReadOnlyList<string>? Values = null);

/// <summary>The limits that the API server enforces, and the current usage.</summary>
public sealed record V1ResourceQuotaStatus(
    IReadOnlyDictionary<string, Quantity>? Hard = null,
    IReadOnlyDictionary<string, Quantity>? Used = null);
