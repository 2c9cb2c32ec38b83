using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Plans;

/// <summary>A cluster as the API server has it.</summary>
/// <param name="Pods">The UIDs of the servers' pods, by name.</param>
/// <param name="Claims">The UIDs of their PVCs, by name.</param>
/// <param name="Refusal">The reason of the condition Stalled; null if it is False.</param>
/// <param name="Work">What is still under way; null if the operator has finished with the present spec.</param>
sealed record Snapshot(
    IReadOnlyDictionary<string, string> Pods, IReadOnlyDictionary<string, string> Claims, string? Refusal, string? Work)
{
    public static async Task<Snapshot> ReadAsync(TestCluster cluster)
    {
        var resource = await cluster.GetAsync();
        var (pods, claims) = (await ListAsync("pods"), await ListAsync("persistentvolumeclaims"));
        var refusal = IfTrue(resource, "Stalled")?["reason"];
        var isSeen = (long?)resource["status"]?["observedGeneration"] == (long?)resource["metadata"]!["generation"];
        var work = !isSeen ? "the operator has not seen the spec"
            : pods.Concat(claims).Any(metadata => metadata["deletionTimestamp"] is not null) ? "a deletion"
            : refusal is null ? (string?)IfTrue(resource, "Reconciling")?["message"]
            : null;
        return new(UidsOf(pods), UidsOf(claims), (string?)refusal, work);

        async Task<List<JsonNode>> ListAsync(string kind)
        {
            var selector = Uri.EscapeDataString(cluster.Selector);
            var path = $"/api/v1/namespaces/{cluster.Namespace}/{kind}?labelSelector={selector}";
            return [.. (await cluster.Kubernetes.ReadAsync(path))["items"]!.AsArray().Select(one => one!["metadata"]!)];
        }
    }

    static JsonNode? IfTrue(JsonNode resource, string type) => resource["status"]?["conditions"]?.AsArray()
        .FirstOrDefault(condition => (string?)condition!["type"] == type && (string?)condition["status"] == "True");

    static Dictionary<string, string> UidsOf(List<JsonNode> objects) =>
        objects.ToDictionary(metadata => (string)metadata["name"]!, metadata => (string)metadata["uid"]!);
}
