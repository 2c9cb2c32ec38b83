using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;
using Slotwise.Testing;

namespace Slotwise.Operator.Tests.Install;

/// <summary>Runs the health check of config/argocd as Argo CD does: in Lua 5.1, with the resource in <c>obj</c> and without the libraries.</summary>
static class ArgoHealth
{
    const string Key = "resource.customizations.health.redis.slotwise.dev_RedisCluster";

    public static async Task<(string Status, string Message)> OfAsync(JsonNode resource)
    {
        var script = (string)KubernetesYaml.Read(Repository.Read("config/argocd/argocd-cm.yaml"))!["data"]![Key]!;
        var result = await Command.RunAsync(Downloads.PathOf("lua", "lua"), ["-"], $$"""
            local check = assert(loadstring({{Literal(script)}}))
            local health = setfenv(check, { obj = {{Literal(resource)}}, ipairs = ipairs, pairs = pairs })()
            io.write(health.status, "\n", health.message or "")
            """);
        Assert.True(result is { ExitCode: 0, Errors: "" }, result.ToString());
        var lines = result.Output.Split('\n', 2);
        return (lines[0], lines[1]);
    }

    static string Literal(JsonNode? node) => node switch
    {
        null => "nil",
        JsonObject fields => $"{{{string.Join(',', fields.Select(field => $"[ {Literal(field.Key)} ]={Literal(field.Value)}"))}}}",
        JsonArray items => $"{{{string.Join(',', items.Select(Literal))}}}",
        _ when node.GetValueKind() == JsonValueKind.String => $"[====[{node}]====]",
        _ => node.ToJsonString(),
    };
}
