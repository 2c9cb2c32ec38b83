namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(ApiVersion = "v1", Kind = "ConfigMap", PluralName = "configmaps")]
public sealed record V1ConfigMap : KubernetesObject<V1ConfigMap>, IKubernetesObject<V1ConfigMap>
{
    public static JsonTypeInfo<V1ConfigMap> JsonTypeInfo => KubernetesJson.Default.V1ConfigMap;

    public IReadOnlyDictionary<string, string>? Data { get; init; }
}

/// <summary>A Secret. Its values must never be logged.</summary>
[KubernetesEntity(ApiVersion = "v1", Kind = "Secret", PluralName = "secrets")]
public sealed record V1Secret : KubernetesObject<V1Secret>, IKubernetesObject<V1Secret>
{
    public static JsonTypeInfo<V1Secret> JsonTypeInfo => KubernetesJson.Default.V1Secret;

    public string? Type { get; init; }

    public IReadOnlyDictionary<string, byte[]>? Data { get; init; }

    public override string ToString() => $"Secret {Metadata.NamespaceProperty}/{Metadata.Name}";
}
