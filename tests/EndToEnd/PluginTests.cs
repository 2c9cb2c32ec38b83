using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd;

/// <summary>The program as a plugin of kubectl.</summary>
[Collection(SampleClusterTests.Name)]
public sealed class PluginTests(KubernetesFixture kubernetes, SampleCluster sample) : EndToEndTest(kubernetes, sample.Namespace)
{
    [Fact]
    public async Task It_shows_and_lists_clusters_with_the_options_of_kubectl()
    {
        var (ns, context) = (sample.Namespace.Name, (await Kubernetes.KubectlAsync("config", "current-context")).Trim());

        Assert.StartsWith($"{ns}/orders: 3 shards", await KubectlAsync("slotwise", "status", "orders", "-n", ns, "--context", context), StringComparison.Ordinal);
        Assert.Matches(@"\norders +3 +6/6 +16384/16384 +ready\n", await KubectlAsync("slotwise", "-n", ns, "status"));
        Assert.Matches($@"\n{ns} +orders +3 ", await KubectlAsync("slotwise", "status", "-A"));
    }

    [Theory]
    [InlineData("st", "status")]
    [InlineData("status --unt", "--until-ready")]
    [InlineData("status -n NAMESPACE ", "orders")]
    [InlineData("--namespace=NAMESPACE check --keys 5 o", "orders")]
    [InlineData("status -n NAMESPACE orders o", "")]
    [InlineData("status -n kube-sys", "kube-system")]
    [InlineData("plan -o j", "json")]
    [InlineData("plan -n NAMESPACE -o json --shards 4 o", "orders")]
    [InlineData("run --log-level w", "warning")]
    public async Task It_completes(string typed, string expected)
    {
        var offered = await KubectlAsync(["__complete", "slotwise", .. typed.Replace("NAMESPACE", sample.Namespace.Name, StringComparison.Ordinal).Split(' ')]);

        Assert.Equal($"{expected}\n:4".Trim(), offered.Trim());
    }

    async Task<string> KubectlAsync(params string[] arguments)
    {
        var plugins = Directory.CreateDirectory(Path.Combine(Kubernetes.Directory, Path.GetRandomFileName())).FullName;
        File.CreateSymbolicLink(Path.Combine(plugins, "kubectl-slotwise"), KubernetesFixture.Program);
        File.CreateSymbolicLink(Path.Combine(plugins, "kubectl_complete-slotwise"), Path.Combine(Repository.Root, "build/kubectl_complete-slotwise"));
        var environment = new Dictionary<string, string> { ["HOME"] = Kubernetes.Directory, ["PATH"] = $"{plugins}:{Environment.GetEnvironmentVariable("PATH")}" };
        var result = await Command.RunAsync("kubectl", arguments, "", environment);
        Assert.True(result.ExitCode == 0, result.ToString());
        return result.Output;
    }
}
