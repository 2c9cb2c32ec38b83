using System.Text.Json.Nodes;

namespace Slotwise.EndToEnd.Plans;

/// <summary>One edit of the manifest's spec.</summary>
/// <param name="Fields">The fields of a merge patch, with single quotes for double ones.</param>
/// <param name="IsValid">Whether it should be accepted. An edit that is refused is reverted.</param>
sealed record SpecEdit(string Fields, bool IsValid)
{
    JsonObject Patch => JsonNode.Parse($"{{{Fields.Replace('\'', '"')}}}")!.AsObject();

    /// <summary>The fields that it sets, such as <c>spec.backup.keep.last</c>.</summary>
    public IEnumerable<string> Paths => Below("spec", Patch);

    public JsonObject ApplyTo(JsonObject spec) => Merge(spec.DeepClone().AsObject(), Patch);

    /// <summary>The same edit with a value that no field accepts, in one of its <see cref="Paths"/>.</summary>
    public SpecEdit WithWrongType(string path)
    {
        var (patch, names) = (Patch, path.Split('.'));
        IEnumerable<JsonObject> parents = [patch];
        foreach (var name in names[1..^1])
        {
            parents = parents.SelectMany(parent => parent[name] as JsonArray ?? (IEnumerable<JsonNode?>)[parent[name]])
                .OfType<JsonObject>();
        }

        parents.First(parent => parent[names[^1]] is not null)[names[^1]] = JsonNode.Parse("[[true]]");
        return new(patch.ToJsonString()[1..^1], IsValid: false);
    }

    public override string ToString() => Patch.ToJsonString();

    static JsonObject Merge(JsonObject target, JsonObject patch)
    {
        foreach (var (name, value) in patch)
        {
            target.Remove(name, out var old);
            if (value is not null)
            {
                target[name] = value is JsonObject fields ? Merge(old as JsonObject ?? [], fields) : value.DeepClone();
            }
        }

        return target;
    }

    static IEnumerable<string> Below(string path, JsonNode? node) => node switch
    {
        null => [],
        JsonObject fields => [path, .. fields.SelectMany(field => Below($"{path}.{field.Key}", field.Value))],
        JsonArray items => items.SelectMany(item => Below(path, item)),
        _ => [path],
    };
}
