using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Install;
using Slotwise.EndToEnd.Ledger;
using Slotwise.EndToEnd.Scaling;

namespace Slotwise.EndToEnd.Releases;

/// <summary>Clusters that the operator of a released commit has created are migrated under load.</summary>
public sealed class MigrationTests(KubernetesFixture kubernetes) : ReleaseTest(kubernetes)
{
    const string Limit = "resources: {limits: {memory: 256Mi}}";

    static readonly TimeSpan MigratedWithin = TimeSpan.FromMinutes(6);

    /// <summary>It shares the CRDs with other tests, so that release runs under today's.</summary>
    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task The_last_release_keeps_its_keys_in_memory()
    {
        var release = new Release(Kubernetes, await CreateEmptyNamespaceAsync("migration"));
        await release.InstallEarlierAsync("e5cc0cd2", "--skip-crds");

        await MigrateAsync(release, release.Namespace.Cluster("orders"), shards: 1, Limit);
    }

    [Theory]
    [InlineData("3e3d0b9", false)]
    [InlineData("6c6a79b", true)]
    [InlineData("f3a98a99", true)]
    [InlineData("7130f71f", true)]
    [InlineData("efe4e315", true)]
    [InlineData("e5cc0cd2", true)]
    [Trait("Suite", "Upgrades")]
    public async Task Every_format_opens_whole(string commit, bool hasEverything)
    {
        var release = await StartEmptyAsync("upgrade");
        await release.InstallEarlierAsync(commit);
        var orders = release.Namespace.Cluster("orders") with { IsSecured = hasEverything };
        string[] more = hasEverything ? ["metrics: {enabled: true}", "access: {type: NodePort}"] : [];

        await MigrateAsync(release, orders, shards: 2, ["storage: {size: 1Gi}", Limit, .. more]);
    }

    internal static async Task WaitUntilMigratedAsync(TestCluster cluster, int shards, int replicas)
    {
        var pods = $"/api/v1/namespaces/{cluster.Namespace}/pods?labelSelector={cluster.Selector}";
        await Eventually.SeenAsync($"{cluster.Name} has no old pod", MigratedWithin, async () =>
            (await cluster.Kubernetes.ReadAsync(pods))["items"]!.AsArray()
                .Select(pod => pod!["metadata"]!)
                .FirstOrDefault(pod => pod["annotations"]!["slotwise.dev/format"] is null)?["name"]!.ToString());
        await cluster.WaitUntilShapedAsync(shards, replicas, MigratedWithin);
    }

    /// <summary>Beside it runs a cluster without a replica or a volume, whose restart would lose its keys.</summary>
    static async Task MigrateAsync(Release release, TestCluster orders, int shards, params string[] spec)
    {
        var single = release.Namespace.Cluster("single") with { IsSecured = false };
        await Task.WhenAll(orders.ApplyAsync(shards, 1, spec), single.ApplyAsync(1, 0));
        await Task.WhenAll(orders.WaitUntilReadyAsync(), single.WaitUntilReadyAsync());
        await using var keys = new Dataset(orders, 5000);
        await keys.WriteAsync();
        await single.WriteKeysAsync(100);
        var process = await single.ProcessesAsync();
        await using var load = await FullLoad.StartAsync(orders, keys: 2000, rate: 200);
        var hadHostnames = (await orders.AskAllAsync("CLUSTER", "NODES")).Any(nodes => nodes.Contains(".svc"));

        await release.UpgradeAsync();

        await single.WaitForConditionAsync("Stalled", "WouldLoseKeys");
        Assert.Contains("Set spec.replicasPerShard to 1", (await single.ConditionsAsync())["Stalled"].Message);
        Assert.Equal(process, await single.ProcessesAsync());
        await single.ChangeAsync("\"replicasPerShard\": 1");
        await WaitUntilMigratedAsync(orders, shards, 1);
        await WaitUntilMigratedAsync(single, 1, 1);
        if (hadHostnames && !orders.IsSecured)
        {
            // The changelog's step for this library is needed only once: it follows the next rolling update.
            await load.RestartStackExchangeAsync();
            var restart = await orders.Kubernetes.SlotwiseAsync(
                MigratedWithin, "restart", orders.Name, "--namespace", orders.Namespace);
            Assert.True(restart.ExitCode == 0, $"{restart}");
        }

        (await load.StopAsync()).AssertNothingWasNoticedByWhoFollows();
        await keys.AssertThereAsync();
        Assert.Equal(100, await single.CountKeysAsync());
    }
}
