namespace Slotwise.Kubernetes.Apply;

/// <summary>
/// Makes a copy of an applied object behave like the original. Whoever created the copy manages all of its fields, and
/// an apply removes no field that another manager has. So a key of a Secret or a container would stay for ever.
/// </summary>
public static class FieldManagers
{
    const string Fields = "fieldsV1";

    /// <summary>The managers after the content has passed to the operator; null if the operator applied it.</summary>
    /// <param name="managers">The object's <c>metadata.managedFields</c>.</param>
    /// <param name="annotations">Annotations that pass too. All other metadata stays with its managers.</param>
    public static JsonArray? PassToOperator(JsonArray managers, IEnumerable<string> annotations)
    {
        var entries = managers.DeepClone().AsArray();
        var writers = entries.OfType<JsonObject>().Where(entry => entry["subresource"] is null).ToList();
        if (writers.Count == 0 || writers.Exists(IsApplyOfOperator))
        {
            return null;
        }

        var passed = new JsonObject();
        foreach (var fields in writers.Select(writer => writer[Fields]).OfType<JsonObject>())
        {
            Move(fields, passed, ["f:spec"]);
            Move(fields, passed, ["f:data"]);
            foreach (var name in annotations)
            {
                Move(fields, passed, ["f:metadata", "f:annotations", $"f:{name}"]);
            }
        }

        entries.Add((JsonNode)new JsonObject
        {
            ["manager"] = ObjectApplier.FieldManager,
            ["operation"] = "Apply",
            ["apiVersion"] = writers[0]["apiVersion"]?.DeepClone(),
            ["fieldsType"] = "FieldsV1",
            [Fields] = passed,
        });
        return entries;
    }

    /// <summary>
    /// The managers after the operator has applied over a copy, and has taken the content from the copy's creator.
    /// Null if nobody else manages content.
    /// </summary>
    public static JsonArray? TakeFromOthers(JsonArray managers)
    {
        var entries = managers.DeepClone().AsArray();
        var writers = entries.OfType<JsonObject>().Where(entry => entry["subresource"] is null).ToList();
        if (writers.Find(IsApplyOfOperator)?[Fields] is not JsonObject own)
        {
            return null;
        }

        foreach (var fields in writers.Select(writer => writer[Fields]).OfType<JsonObject>().Where(one => one != own))
        {
            Move(fields, own, ["f:spec"]);
            Move(fields, own, ["f:data"]);
        }

        return JsonNode.DeepEquals(entries, managers) ? null : entries;
    }

    static bool IsApplyOfOperator(JsonObject entry) =>
        (string?)entry["manager"] == ObjectApplier.FieldManager && (string?)entry["operation"] == "Apply";

    static void Move(JsonObject from, JsonObject to, string[] path)
    {
        var parent = path[..^1].Aggregate((JsonNode?)from, (node, name) => node?[name]) as JsonObject;
        if (parent?[path[^1]] is JsonObject moved)
        {
            parent.Remove(path[^1]);
            Merge(moved, path.Aggregate(to, Child));
        }
    }

    static void Merge(JsonObject from, JsonObject to)
    {
        foreach (var (name, fields) in from)
        {
            Merge(fields!.AsObject(), Child(to, name));
        }
    }

    static JsonObject Child(JsonObject parent, string name) => (parent[name] ??= new JsonObject()).AsObject();
}
