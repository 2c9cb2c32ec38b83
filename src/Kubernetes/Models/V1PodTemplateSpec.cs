namespace Slotwise.Kubernetes.Models;

[JsonConverter(typeof(V1PodTemplateSpecConverter))]
public sealed record V1PodTemplateSpec
{
    public V1ObjectMeta? Metadata { get; init; }

    public V1PodSpec? Spec { get; init; }

    /// <summary>
    /// The complete template, with fields that these models do not know. If set, only this is written: a copy with
    /// another <see cref="Metadata"/> or <see cref="Spec"/> has to change it too.
    /// </summary>
    public JsonObject? RawJson { get; init; }
}

sealed class V1PodTemplateSpecConverter : JsonConverter<V1PodTemplateSpec>
{
    public override V1PodTemplateSpec? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        // A JsonElement is deserialized directly from its text, whereas a JsonNode would be serialized first.
        var raw = JsonElement.ParseValue(ref reader);
        return raw.ValueKind is not JsonValueKind.Object ? null : new V1PodTemplateSpec
        {
            Metadata = raw.TryGetProperty("metadata", out var metadata)
                ? metadata.Deserialize(KubernetesJson.Default.V1ObjectMeta)
                : null,
            Spec = raw.TryGetProperty("spec", out var spec) ? spec.Deserialize(KubernetesJson.Default.V1PodSpec) : null,
            RawJson = JsonObject.Create(raw),
        };
    }

    public override void Write(Utf8JsonWriter writer, V1PodTemplateSpec value, JsonSerializerOptions options)
    {
        if (value.RawJson is { } raw)
        {
            raw.WriteTo(writer);
            return;
        }

        writer.WriteStartObject();
        if (value.Metadata is { } metadata)
        {
            writer.WritePropertyName("metadata");
            JsonSerializer.Serialize(writer, metadata, KubernetesJson.Default.V1ObjectMeta);
        }

        if (value.Spec is { } spec)
        {
            writer.WritePropertyName("spec");
            JsonSerializer.Serialize(writer, spec, KubernetesJson.Default.V1PodSpec);
        }

        writer.WriteEndObject();
    }
}
