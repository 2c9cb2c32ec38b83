using System.Text.Json.Nodes;

namespace Slotwise.EndToEnd.Plans;

/// <summary>What a change does, as a plan predicts it or as it has happened. The names are sorted.</summary>
/// <param name="Refusal">The reason of the first refusal; null if the change is accepted.</param>
/// <param name="Replaced">The servers' pods that have another UID afterwards.</param>
/// <param name="Added">The pods that are new.</param>
/// <param name="Removed">The pods that are gone.</param>
/// <param name="Claims">The PVCs that are replaced or deleted.</param>
sealed record Effect(string? Refusal, string Replaced, string Added, string Removed, string Claims)
{
    /// <summary>Reads the output of <c>slotwise plan -o json</c>.</summary>
    public static Effect Planned(JsonNode plan)
    {
        const string Claim = "PersistentVolumeClaim/";
        var added = Pods("create", "addPods");
        var removed = Pods("removePods");
        var claims =
            from step in Steps("replacePod", "delete")
            let target = (string?)step["object"]
            where target?.StartsWith(Claim, StringComparison.Ordinal) == true
            select target[Claim.Length..];
        return new(
            (string?)plan["refusals"]!.AsArray().FirstOrDefault()?["reason"],
            Join(Pods("replacePod").Except(added).Except(removed)),
            Join(added),
            Join(removed),
            Join(claims));

        IEnumerable<JsonNode> Steps(params string[] actions) =>
            plan["steps"]!.AsArray().OfType<JsonNode>().Where(step => actions.Contains((string?)step["action"]));

        List<string> Pods(params string[] actions) =>
            [.. Steps(actions).SelectMany(step => step["pods"]!.AsArray()).Select(pod => (string)pod!)];
    }

    public static Effect Between(Snapshot before, Snapshot after) => new(
        after.Refusal,
        Join(before.Pods.Except(after.Pods).Select(pod => pod.Key).Intersect(after.Pods.Keys)),
        Join(after.Pods.Keys.Except(before.Pods.Keys)),
        Join(before.Pods.Keys.Except(after.Pods.Keys)),
        Join(before.Claims.Except(after.Claims).Select(claim => claim.Key)));

    public override string ToString() => $"{Refusal ?? "accepted"}; pods replaced [{Replaced}], added [{Added}], "
        + $"removed [{Removed}]; PVCs replaced or deleted [{Claims}]";

    static string Join(IEnumerable<string> names) => string.Join(' ', names.Distinct().Order(StringComparer.Ordinal));
}
