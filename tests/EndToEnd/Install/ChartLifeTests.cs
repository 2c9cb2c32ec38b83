using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Access;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.EndToEnd.Scaling;
using Slotwise.Kubernetes.Json;

namespace Slotwise.EndToEnd.Install;

/// <summary>What helm does to the definition of RedisCluster, which all tests share, and to clusters that run.</summary>
[Collection(Alone.Name)]
public sealed class ChartLifeTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Definition = "redisclusters.redis.slotwise.dev";

    static readonly string Definitions = Path.Combine(Release.Chart, "crds");
    static readonly string DefinitionFile = Path.Combine(Definitions, $"{Definition}.yaml");

    [Fact]
    public Task A_cluster_outlives_upgrade_and_uninstall() => WithoutDefinitionAsync(async release =>
    {
        string[] values =
        [
            "--set", $"namespaces={{{release.Namespace.Name}}}",
            "--set-json", $"clusterDefaults={TestNamespace.OnlyOnRequest}",
        ];
        await release.RunAsync("install", [Release.Chart, .. values]);
        var cluster = release.Namespace.Cluster("orders") with { IsSecured = false };
        await cluster.ApplyAsync(3, 1);
        await cluster.WaitUntilReadyAsync();
        await using var keys = new Dataset(cluster, 1000);
        await keys.WriteAsync();
        var processes = await cluster.ProcessesAsync();

        await AddFieldAsync();
        await release.RunAsync("upgrade", [Release.Chart, .. values]);
        await AssertTodaysDefinitionAsync();
        await Kubernetes.KubectlAsync("get", "-f", Definitions);
        await AssertOperatedAsync(samples: 6);
        Assert.Equal(
            "get patch".Split(" ").Select(verb => $"{verb} apiextensions.k8s.io/customresourcedefinitions"),
            await AuditLog.RightsNeededByAsync($"{release.Namespace.OperatorUser}-crd"));
        Assert.DoesNotContain(
            $"{release.Namespace.Name}-slotwise-crd", await Kubernetes.KubectlAsync("get", "clusterroles,clusterrolebindings", "-o", "name"), StringComparison.Ordinal);
        Assert.DoesNotContain("slotwise-crd", await release.Namespace.KubectlAsync("get", "jobs,serviceaccounts", "-o", "name"), StringComparison.Ordinal);

        // helm upgrade never creates the CRD of a new kind, so the hook must run, with the right to create it.
        var (chart, newKind) = ($"{cluster.TlsFolder}/chart", "notes.redis.slotwise.dev");
        Directory.CreateDirectory(cluster.TlsFolder);
        await Command.RunAsync("cp", ["-r", Release.Chart, chart]);
        await File.WriteAllTextAsync($"{chart}/crds/{newKind}.yaml", $"metadata: {{name: {newKind}}}");
        Assert.Contains(
            $"resourceNames: [{newKind}]\n    verbs: [create, get, patch]",
            (await release.TryAsync("upgrade", [chart, "--dry-run=server", .. values])).Output);

        // The same once more changes nothing.
        var operators = await release.OperatorsAsync();
        await release.RunAsync("upgrade", [Release.Chart, .. values]);
        await release.WaitForOperatorsAsync();
        Assert.False(await HasHookAsync(release));
        Assert.Equal(operators, await release.OperatorsAsync());

        await release.RunAsync("uninstall");
        await EventuallyAsync("the operator is gone", async () => await release.OperatorsAsync() is [var left, ..] ? left : null);
        await AssertNothingLostAsync();

        await release.RunAsync("install", [Release.Chart, .. values]);
        await AssertOperatedAsync(samples: 9);
        await cluster.AssertWholeAsync(3, 1);

        // Only a working operator brings a directive to the servers.
        async Task AssertOperatedAsync(int samples)
        {
            await release.WaitForOperatorsAsync();
            await cluster.ChangeAsync($$""" "config": {"maxmemory-samples": {{samples}} } """);
            await cluster.WaitUntilShapedAsync(3, 1, Patience);
            await EventuallyAsync($"every server has maxmemory-samples {samples}", async () =>
                (await cluster.AskAllAsync("CONFIG", "GET", "maxmemory-samples")).FirstOrDefault(answer => answer.Trim() != $"maxmemory-samples\n{samples}"));
            Assert.Equal(processes, await cluster.ProcessesAsync());
            await keys.AssertThereAsync();
        }

        async Task AssertNothingLostAsync()
        {
            await AssertTodaysDefinitionAsync();
            Assert.Equal(processes, await cluster.ProcessesAsync());
            await keys.AssertThereAsync();
        }
    });

    [Fact]
    public Task A_first_install_brings_the_definition_without_a_hook() => WithoutDefinitionAsync(async release =>
    {
        await release.RunAsync("install", Release.Chart, "--set", "replicas=0");

        await AssertTodaysDefinitionAsync();
        Assert.False(await HasHookAsync(release));
    });

    [Fact]
    public Task The_definition_of_a_later_version_is_left_alone() => WithoutDefinitionAsync(async release =>
    {
        await release.RunAsync("install", Release.Chart, "--set", "replicas=0");
        await AddFieldAsync();
        await Kubernetes.KubectlAsync("annotate", "crd", Definition, "--overwrite", "slotwise.dev/version=99.0.0");

        await release.RunAsync("upgrade", Release.Chart);
        var applied = await Kubernetes.SlotwiseAsync("crd", "--apply");

        Assert.False(await HasHookAsync(release));
        Assert.True(applied.ExitCode == 0 && applied.Output.Contains("is left at version 99.0.0", StringComparison.Ordinal), applied.ToString());
        Assert.True(await HasAddedFieldAsync());
    });

    [Fact]
    public Task An_install_upgrades_a_definition_that_differs_unless_values_forbid_it() => WithoutDefinitionAsync(async release =>
    {
        var created = await Kubernetes.SlotwiseAsync("crd", "--apply");
        Assert.True(created.ExitCode == 0, created.ToString());
        await AssertTodaysDefinitionAsync();
        await AddFieldAsync();

        await release.RunAsync("install", Release.Chart, "--skip-crds", "--set", "replicas=0,crds.upgrade=false");
        Assert.True(await HasAddedFieldAsync(), "the definition was replaced in spite of crds.upgrade=false");
        await release.RunAsync("uninstall");

        await Kubernetes.KubectlAsync("label", "namespace", release.Namespace.Name, "pod-security.kubernetes.io/enforce=restricted");
        await release.RunAsync("install", Release.Chart, "--skip-crds", "--set", "replicas=0");
        Assert.True(await HasHookAsync(release));
        await AssertTodaysDefinitionAsync();
    });

    static async Task<bool> HasHookAsync(Release release) => (await release.RunAsync("get hooks")).Contains("kind: Job", StringComparison.Ordinal);

    /// <summary>Runs a test on a Kubernetes that has never heard of RedisCluster, and gives the other tests their definition back.</summary>
    async Task WithoutDefinitionAsync(Func<Release, Task> testAsync)
    {
        Assert.SkipUnless(
            Environment.GetEnvironmentVariable("KEPT_CLUSTER") is null && (await Kubernetes.KubectlAsync("config", "current-context")).StartsWith("slotwise-run-", StringComparison.Ordinal),
            "deleting the definition deletes every RedisCluster, so this needs a cluster that was started for the tests");
        var release = new Release(Kubernetes, await CreateNamespaceAsync("chart", hasOperator: false));
        await release.RunAsync("uninstall");
        try
        {
            await Kubernetes.KubectlAsync("delete", "-f", Definitions);
            await testAsync(release);
        }
        finally
        {
            await Kubernetes.KubectlAsync("apply", "--server-side", "--force-conflicts", "-f", Definitions);
        }
    }

    Task<JsonObject> ReadDefinitionAsync() => Kubernetes.ReadAsync($"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{Definition}");

    async Task AssertTodaysDefinitionAsync() => Assert.True(
        JsonNode.DeepEquals(KubernetesYaml.Read(await File.ReadAllTextAsync(DefinitionFile))!["spec"]!["versions"], (await ReadDefinitionAsync())["spec"]!["versions"]),
        "the cluster's definition differs from that of the chart");

    Task<string> AddFieldAsync() => Kubernetes.KubectlAsync("patch", "crd", Definition, "--type", "json", "-p", """
        [{"op": "add", "path": "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/addedLater", "value": {"type": "string"}}]
        """);

    async Task<bool> HasAddedFieldAsync() => (await ReadDefinitionAsync())["spec"]!.ToJsonString().Contains("addedLater", StringComparison.Ordinal);
}
