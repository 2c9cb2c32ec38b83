namespace Slotwise.Kubernetes.Client;

/// <summary>What only the client writes and reads. The nulls of a merge patch stay: they remove fields.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(KubernetesVersion))]
[JsonSerializable(typeof(JsonObject))]
sealed partial class ClientJson : JsonSerializerContext;

/// <summary>What the API server says it is, such as <c>v1.34.1</c>.</summary>
public sealed record KubernetesVersion { public string? GitVersion { get; init; } }
