using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Testing;

namespace Slotwise.Operator.Tests.Install;

/// <summary>Has Argo CD itself judge a resource by the health checks of config/argocd. It reaches no server.</summary>
static class ArgoHealth
{
    public static async Task<(string Status, string Message)> OfAsync(JsonNode resource)
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, resource.ToJsonString());
        var result = await Command.RunAsync(
            Downloads.PathOf("argocd", "argocd"),
            [
                "admin", "settings", "resource-overrides", "health", file,
                "--argocd-cm-path", Path.Combine(Repository.Root, "config/argocd/argocd-cm.yaml"),
            ]);
        File.Delete(file);
        var health = Regex.Match(result.Output, "STATUS: (.*)\nMESSAGE: ?(.*)");
        Assert.True(result.ExitCode == 0 && health.Success, result.ToString());
        return (health.Groups[1].Value, health.Groups[2].Value);
    }
}
