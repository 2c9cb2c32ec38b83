using System.Text.Json.Nodes;
using Slotwise.Entities;

namespace Slotwise.EndToEnd.Networks;

/// <summary>
/// Stands in for Istio's webhook in one namespace: Redis pods that do not opt out get its annotation and a container of its proxy's name. In the cluster named
/// <see cref="Strict"/>, that container has the server's port and turns everybody away, as a proxy that demands mutual TLS does.
/// </summary>
static class MeshInjector
{
    public const string Strict = "strict";

    public static string PatchOf(JsonNode pod)
    {
        if ((string?)pod["metadata"]!["labels"]!["sidecar.istio.io/inject"] == "false")
        {
            return "[]";
        }

        var isStrict = (string?)pod["metadata"]!["labels"]![RedisClusterLabels.Cluster] == Strict;
        var annotations = pod["metadata"]!["annotations"]?.DeepClone() ?? new JsonObject();
        annotations["sidecar.istio.io/status"] = """{"containers":["istio-proxy"],"revision":"default"}""";
        var moveServer = """, {"op": "add", "path": "/spec/containers/0/env/-", "value": {"name": "FIXED_CONFIG", "value": "port 6390"}}""";
        return $$"""
            [{"op": "add", "path": "/metadata/annotations", "value": {{annotations.ToJsonString()}} },
             {"op": "add", "path": "/spec/containers/-", "value": {"name": "istio-proxy", "image": {{pod["spec"]!["containers"]![0]!["image"]!.ToJsonString()}},
              "command": ["redis-server", "--port", "{{(isStrict ? 6379 : 15006)}}", "--protected-mode", "yes", "--save", ""]} }{{(isStrict ? moveServer : "")}}]
            """;
    }
}
