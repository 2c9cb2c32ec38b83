namespace Slotwise.Kubernetes.Client;

/// <summary>What only the client writes and reads. The nulls of a merge patch stay: they remove fields.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KubernetesVersion))]
[JsonSerializable(typeof(DeleteBody))]
[JsonSerializable(typeof(EvictionBody))]
[JsonSerializable(typeof(JsonObject))]
sealed partial class ClientJson : JsonSerializerContext;

/// <summary>What the API server says it is, such as <c>v1.34.1</c>.</summary>
public sealed record KubernetesVersion { public string? GitVersion { get; init; } }

/// <summary><c>DeleteOptions</c> as the API reads them.</summary>
sealed record DeleteBody(string ApiVersion, string Kind, DeletePreconditions? Preconditions, long? GracePeriodSeconds, string? PropagationPolicy)
{
    public static DeleteBody Of(DeleteOptions options) => new(
        "v1",
        "DeleteOptions",
        options is { PreconditionUid: null, PreconditionResourceVersion: null }
            ? null
            : new DeletePreconditions(options.PreconditionUid, options.PreconditionResourceVersion),
        options.GracePeriodSeconds,
        options.PropagationPolicy);
}

sealed record DeletePreconditions(string? Uid, string? ResourceVersion);

/// <summary>A policy/v1 <c>Eviction</c>.</summary>
sealed record EvictionBody(string ApiVersion, string Kind, V1ObjectMeta Metadata, DeleteBody DeleteOptions)
{
    public static EvictionBody Of(string ns, string pod, DeleteOptions options) =>
        new("policy/v1", "Eviction", new V1ObjectMeta { Name = pod, NamespaceProperty = ns }, DeleteBody.Of(options));
}
