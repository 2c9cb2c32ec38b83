using System.Text.Json;
using System.Text.Json.Nodes;
using static Slotwise.Tools.Plan.SpecReference;

namespace Slotwise.Tools.Plan;

/// <summary>
/// Lists the objects that <c>spec.podTemplate</c> needs. The template has no schema, so this searches its JSON for the
/// fields by which pods name other objects.
/// </summary>
static class PodTemplateReferences
{
    public static IEnumerable<SpecReference> Of(JsonElement? template) =>
        JsonNode.Parse(template?.GetRawText() ?? "null") is JsonObject root
            ? Search("spec.podTemplate.spec", root["spec"])
            : [];

    static IEnumerable<SpecReference> Search(string path, JsonNode? node) => node switch
    {
        JsonObject fields => fields.SelectMany(field => Read($"{path}.{field.Key}", field.Key, field.Value)),
        JsonArray items => items.SelectMany((item, index) => Search($"{path}[{index}]", item)),
        _ => [],
    };

    static IEnumerable<SpecReference> Read(string path, string field, JsonNode? value) => (field, value) switch
    {
        (_, JsonObject source) when source["optional"]?.GetValueKind() == JsonValueKind.True => [],
        ("serviceAccountName", _) => To(path, ServiceAccount, value),
        ("priorityClassName", _) => To(path, PriorityClass, value),
        ("runtimeClassName", _) => To(path, RuntimeClass, value),
        ("storageClassName", _) => To(path, StorageClass, value),
        ("persistentVolumeClaim", JsonObject source) => To(path, Claim, source["claimName"]),
        ("configMap" or "configMapRef" or "configMapKeyRef", JsonObject source) => To(path, ConfigMap, source["name"]),
        ("secret" or "secretRef" or "secretKeyRef" or "nodePublishSecretRef", JsonObject source) =>
            OfSecret(path, source),
        ("imagePullSecrets", JsonArray items) => items.OfType<JsonObject>().SelectMany(item => OfSecret(path, item)),
        _ => Search(path, value),
    };

    /// <summary>A volume has <c>secretName</c> and <c>items</c>, and a variable <c>name</c> and <c>key</c>.</summary>
    static IEnumerable<SpecReference> OfSecret(string path, JsonObject source) =>
        from secret in To(path, Secret, source["secretName"] ?? source["name"])
        from item in (source["items"] as JsonArray ?? []).OfType<JsonObject>().DefaultIfEmpty(source)
        select secret with { Key = TextOf(item["key"]) };

    static SpecReference[] To(string path, string kind, JsonNode? name) =>
        TextOf(name) is { Length: > 0 } text ? [new(path, kind, text)] : [];

    static string? TextOf(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String ? (string?)node : null;
}
