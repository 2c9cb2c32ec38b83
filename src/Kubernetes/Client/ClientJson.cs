namespace Slotwise.Kubernetes.Client;

/// <summary>JSON types that only the client uses. Nulls in a merge patch are kept, as they remove fields.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KubernetesVersion))]
[JsonSerializable(typeof(JsonObject))]
sealed partial class ClientJson : JsonSerializerContext;

/// <summary>The API server's version, such as <c>v1.34.1</c>.</summary>
public sealed record KubernetesVersion { public string? GitVersion { get; init; } }
