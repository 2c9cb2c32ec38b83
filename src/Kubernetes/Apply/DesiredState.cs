namespace Slotwise.Kubernetes.Apply;

/// <summary>
/// Compares desired fields with a live object. It ignores what the API server changes by itself: defaults, the order of
/// map-like lists, and the format of quantities.
/// </summary>
public static class DesiredState
{
    /// <summary>
    /// Candidates for a list's <c>listMapKey</c>. The first field that is present and unique in all elements is used.
    /// Several mounts may share a volume name, so mountPath comes first.
    /// </summary>
    static readonly string[] ElementKeys = ["mountPath", "name", "containerPort", "port", "uid", "topologyKey", "type", "key", "ip"];

    static readonly SortedSet<string> QuantityMaps = new(StringComparer.Ordinal) { "limits", "requests", "capacity", "allocatable" };

    static readonly SortedSet<string> QuantityFields = new(StringComparer.Ordinal) { "storage", "sizeLimit", "divisor" };

    /// <summary>Maps that the server omits when empty. Others, such as <c>emptyDir: {}</c>, are meaningful.</summary>
    static readonly SortedSet<string> OmittedWhenEmpty = new(StringComparer.Ordinal)
    {
        "labels", "annotations", "matchLabels", "nodeSelector", "data", "binaryData", "limits", "requests",
    };

    /// <summary>Lists under these fields must match completely: an extra port would be a hole in a policy.</summary>
    static readonly SortedSet<string> Rules = new(StringComparer.Ordinal) { "ingress", "egress" };

    /// <summary>Whether the live object has every desired value. Other fields are ignored.</summary>
    public static bool IsSatisfiedBy(JsonNode? desired, JsonNode? live) =>
        IsSatisfied(desired, live, new FieldContext("", IsQuantity: false, IsRule: false));

    static bool IsSatisfied(JsonNode? desired, JsonNode? live, FieldContext context) => desired switch
    {
        null => true,
        JsonObject fields => IsObjectSatisfied(fields, live, context),
        JsonArray elements => IsListSatisfied(elements, live, context),
        _ => IsValueSatisfied(desired, live, context),
    };

    static bool IsObjectSatisfied(JsonObject desired, JsonNode? live, FieldContext context) =>
        live is JsonObject current
            ? desired.All(field => IsSatisfied(field.Value, current[field.Key], context.Of(field.Key)))
            : live is null && desired.Count == 0 && OmittedWhenEmpty.Contains(context.Field);

    static bool IsListSatisfied(JsonArray desired, JsonNode? live, FieldContext context)
    {
        if (live is not JsonArray current)
        {
            return live is null && desired.Count == 0;
        }

        var key = context.IsRule
            ? null
            : ElementKeys.FirstOrDefault(key => IsUniqueKey(desired, key) && IsUniqueKey(current, key));
        return key is null
            ? desired.Count == current.Count
                && desired.Zip(current).All(pair => IsSatisfied(pair.First, pair.Second, context.OfElement))
            : desired.All(wanted => current.Any(element =>
                JsonNode.DeepEquals(element![key], wanted![key]) && IsSatisfied(wanted, element, context.OfElement)));
    }

    static bool IsUniqueKey(JsonArray elements, string key)
    {
        var seen = new SortedSet<string>(StringComparer.Ordinal);
        return elements.Count > 0 && elements.All(element => element is JsonObject fields && fields[key] is JsonValue value && seen.Add(value.ToJsonString()));
    }

    static bool IsValueSatisfied(JsonNode desired, JsonNode? live, FieldContext context)
    {
        if (live is not JsonValue)
        {
            return live is null && desired.GetValueKind() == JsonValueKind.String && desired.GetValue<string>().Length == 0; // omitted when empty
        }

        if (context.IsQuantity
            && Quantity.TryParse(desired.ToString(), out var wanted)
            && Quantity.TryParse(live.ToString(), out var given))
        {
            return wanted == given;
        }

        return JsonNode.DeepEquals(desired, live);
    }

    readonly record struct FieldContext(string Field, bool IsQuantity, bool IsRule)
    {
        public FieldContext OfElement => this with { Field = "" };

        public FieldContext Of(string field) => new(
            field,
            QuantityMaps.Contains(Field) || QuantityFields.Contains(field),
            IsRule || Rules.Contains(field));
    }
}
