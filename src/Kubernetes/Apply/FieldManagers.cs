namespace Slotwise.Kubernetes.Apply;

/// <summary>
/// Transfers field ownership of a copied object, such as a restored one, to the operator. The copy's creator owns all
/// its fields, and an apply never removes another manager's fields, so a Secret key or a container would stay forever.
/// </summary>
public static class FieldManagers
{
    const string Fields = "fieldsV1";

    /// <summary>
    /// Returns the managers with spec and data moved to the operator; null if it already applied them.
    /// </summary>
    /// <param name="managers">The object's <c>metadata.managedFields</c>.</param>
    /// <param name="annotations">Annotations to transfer too. All other metadata stays with its managers.</param>
    public static JsonArray? TransferToOperator(JsonArray managers, IEnumerable<string> annotations)
    {
        var entries = managers.DeepClone().AsArray();
        var writers = entries.OfType<JsonObject>().Where(entry => entry["subresource"] is null).ToList();
        if (writers.Count == 0 || writers.Exists(IsApplyOfOperator))
        {
            return null;
        }

        var transferred = new JsonObject();
        foreach (var fields in writers.Select(writer => writer[Fields]).OfType<JsonObject>())
        {
            Move(fields, transferred, ["f:spec"]);
            Move(fields, transferred, ["f:data"]);
            foreach (var name in annotations)
            {
                Move(fields, transferred, ["f:metadata", "f:annotations", $"f:{name}"]);
            }
        }

        entries.Add((JsonNode)new JsonObject
        {
            ["manager"] = ObjectApplier.FieldManager,
            ["operation"] = "Apply",
            ["apiVersion"] = writers[0]["apiVersion"]?.DeepClone(),
            ["fieldsType"] = "FieldsV1",
            [Fields] = transferred,
        });
        return entries;
    }

    /// <summary>
    /// Returns <c>managedFields</c> with the ownership of spec and data moved to the operator, for a restored copy of
    /// an object that the operator has already applied. Returns null if no other manager owns any of these fields.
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
