using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;
using Slotwise.Testing;

namespace Slotwise.Operator.Tests.Install;

/// <summary>What <c>helm template</c> makes of the chart.</summary>
sealed record RenderedChart(IReadOnlyList<JsonNode> Objects)
{
    public static string Folder { get; } = Path.Combine(Repository.Root, "charts/slotwise");

    public static Task<RenderedChart> Default { get; } = WithAsync("{}");

    public JsonNode Deployment => Single("Deployment", "slotwise");

    public JsonNode Pod => Deployment["spec"]!["template"]!;

    /// <param name="values">YAML.</param>
    /// <param name="folder">Another chart than ours.</param>
    /// <param name="kinds">What the cluster has beyond Kubernetes' own, as GROUP/VERSION/KIND.</param>
    public static async Task<RenderedChart> WithAsync(string values, string? folder = null, params string[] kinds)
    {
        var result = await TryAsync(values, folder, kinds);
        Assert.True(result.ExitCode == 0, result.ToString());
        return new(KubernetesYaml.ReadAll(result.Output));
    }

    public static Task<CommandResult> TryAsync(string values, string? folder = null, params string[] kinds) =>
        HelmAsync(values, ["template", "slotwise", folder ?? Folder, "--namespace", "system", "--values", "-", .. kinds.Select(kind => $"--api-versions={kind}")]);

    public static Task<CommandResult> HelmAsync(string input, params IEnumerable<string> arguments) =>
        Command.RunAsync(Downloads.PathOf("clients", "helm"), arguments, input);

    public IEnumerable<JsonNode> All(string kind) => Objects.Where(obj => (string)obj["kind"]! == kind);

    public JsonNode Single(string kind, string name) => Assert.Single(All(kind), obj => (string)obj["metadata"]!["name"]! == name);
}
