using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd;

/// <summary>The program as a .NET tool, packed from this checkout and installed from that file, as docs/cli.md says.</summary>
[Collection(Alone.Name)]
[Trait("Needs", "Processors")]
public sealed class ToolTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task It_installs_and_plans_a_change()
    {
        var (packages, tools) = (Path.Combine(Kubernetes.Directory, "packages"), Path.Combine(Kubernetes.Directory, "tools"));
        await DotnetAsync(
            "pack", Path.Combine(Repository.Root, "src/Operator"), "--output", packages, "--disable-build-servers",
            "-p:RunAnalyzers=false");
        await DotnetAsync("tool", "install", "slotwise", "--tool-path", tools, "--source", packages);
        var cluster = (await CreateNamespaceAsync("tool")).Cluster("orders");
        await cluster.ApplyAsync(1, 0);
        await cluster.WaitUntilReadyAsync();

        await EventuallyAsync("the tool plans", async () =>
            await Command.RunAsync(Path.Combine(tools, "slotwise"), ["plan", "orders", "-n", cluster.Namespace, "--replicas", "1"]) is var result
            && result.ExitCode == 2 && result.Output.Contains("add pod orders-0-1", StringComparison.Ordinal) ? null : $"{result}");
    }

    static async Task DotnetAsync(params string[] arguments)
    {
        var result = await Command.RunAsync("dotnet", arguments);
        Assert.True(result.ExitCode == 0, result.ToString());
    }
}
