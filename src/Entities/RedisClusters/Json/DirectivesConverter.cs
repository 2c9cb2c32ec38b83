using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Entities.Json;

/// <summary>
/// Reads the directives of <c>spec.config</c>, to which YAML gives various types: <c>99.9</c> is a number, and
/// <c>no</c> is false. An empty value is null, which leaves the directive at its default. Any other value is passed on
/// as text, so that the server reports the error.
/// </summary>
public sealed class DirectivesConverter : JsonConverter<IReadOnlyDictionary<string, IntOrString>>
{
    public override IReadOnlyDictionary<string, IntOrString> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var root = JsonElement.ParseValue(ref reader);
        if (root.ValueKind != JsonValueKind.Object)
        {
            throw new JsonException("expected an object");
        }

        var directives = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal);
        foreach (var directive in root.EnumerateObject())
        {
            if (directive.Value.ValueKind != JsonValueKind.Null)
            {
                directives[directive.Name] = Read(directive.Value);
            }
        }

        return directives;
    }

    public override void Write(Utf8JsonWriter writer, IReadOnlyDictionary<string, IntOrString> value, JsonSerializerOptions options)
    {
        var converter = new IntOrStringConverter();
        writer.WriteStartObject();
        foreach (var (name, directive) in value)
        {
            writer.WritePropertyName(name);
            converter.Write(writer, directive, options);
        }

        writer.WriteEndObject();
    }

    static IntOrString Read(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => new IntOrString(value.GetString()!),
        JsonValueKind.Number when value.TryGetInt64(out var number) => new IntOrString(number),
        JsonValueKind.True => new IntOrString("yes"),
        JsonValueKind.False => new IntOrString("no"),
        _ => new IntOrString(value.GetRawText()),
    };
}
