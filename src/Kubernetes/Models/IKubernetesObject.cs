namespace Slotwise.Kubernetes.Models;

public interface IKubernetesObject
{
    string ApiVersion { get; }

    string Kind { get; }

    V1ObjectMeta Metadata { get; }
}

/// <summary>An object serialized without reflection. It needs a <see cref="KubernetesEntityAttribute"/>.</summary>
/// <remarks>
/// A property that is never null writes its default twice, <c>{ get; init => field = value ?? X; } = X</c>: generated
/// readers set every init-only property, also those that are not on the wire, and would leave null there.
/// </remarks>
public interface IKubernetesObject<TSelf> : IKubernetesObject
    where TSelf : class, IKubernetesObject<TSelf>
{
    /// <summary>From a source-generated context with the conventions of <see cref="Json.KubernetesJson"/>.</summary>
    static abstract JsonTypeInfo<TSelf> JsonTypeInfo { get; }
}

/// <summary>The fields that all built-in kinds have, first in their JSON.</summary>
public abstract record KubernetesObject<TSelf> : IKubernetesObject
    where TSelf : class, IKubernetesObject<TSelf>
{
    static readonly KubernetesKind Self = KubernetesKind.Of<TSelf>();

    [JsonPropertyOrder(-3)]
    public string ApiVersion { get; init => field = value ?? Self.ApiVersion; } = Self.ApiVersion;

    [JsonPropertyOrder(-2)]
    public string Kind { get; init => field = value ?? Self.Kind; } = Self.Kind;

    [JsonPropertyOrder(-1)]
    public V1ObjectMeta Metadata { get; init => field = value ?? new(); } = new();
}
