using Slotwise.EndToEnd.Clouds;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;

namespace Slotwise.EndToEnd.Placement;

/// <summary><c>make suite NAME=placement</c> starts the nodes a1, a2, b1, b2 and c1, in the zones of their letters.</summary>
public sealed class NodeTests(KubernetesFixture kubernetes) : CloudTest(kubernetes), IAsyncLifetime
{
    const int Keys = 300;

    static readonly string[] Nodes = ["a1", "a2", "b1", "b2", "c1"];

    /// <summary>The test before may have left nodes off or cordoned.</summary>
    public async ValueTask InitializeAsync()
    {
        await PowerAsync("on", Nodes);
        await EventuallyAsync("all nodes are Ready", async () =>
            await Kubernetes.KubectlAsync("get", "nodes") is var nodes && nodes.Split(" Ready").Length > Nodes.Length
                ? null
                : nodes);
        await Kubernetes.KubectlAsync(["uncordon", .. Nodes]);
    }

    [Fact(Explicit = true)]
    public async Task A_local_disk_is_replaced_by_itself_when_its_Node_is_gone_and_on_request_while_it_is_silent()
    {
        var cluster = await CreateAsync("local", shards: 3, "config: {cluster-node-timeout: 5000}");
        var volumes = await ListVolumesAsync(cluster);
        var (gone, lost) = await FindMasterNodeAsync(cluster);

        await RemoveAsync(gone);
        await EventuallyAsync("the pods have new volumes", async () =>
            (await ListVolumesAsync(cluster)).Except(volumes).Count() == lost.Count ? null : "not all");
        await SettleAsync(cluster);

        var (silent, pods) = await FindMasterNodeAsync(cluster);
        volumes = await ListVolumesAsync(cluster);
        await PowerAsync("off", silent);
        await Task.Delay(TimeSpan.FromSeconds(45));
        Assert.Equal(volumes, await ListVolumesAsync(cluster));
        foreach (var pod in pods)
        {
            await ReplaceAsync(cluster, pod);
        }

        await PowerAsync("on", gone, silent);
        await AssertWholeAsync(cluster);
    }

    [Fact(Explicit = true)]
    public async Task Nodes_with_local_disks_drain_in_turn_and_replicas_move_until_the_cluster_is_safe()
    {
        var cluster = await CreateAsync("local");
        await using var load = await FullLoad.StartAsync(cluster, keys: 1000, rate: 200);

        foreach (var node in Nodes)
        {
            await Kubernetes.KubectlAsync("cordon", node);
            foreach (var pod in (await ReadPodsAsync(cluster))[node])
            {
                await ReplaceAsync(cluster, pod);
            }

            await Kubernetes.KubectlAsync("drain", node, "--pod-selector", cluster.Selector, "--delete-emptydir-data");
            await Kubernetes.KubectlAsync("uncordon", node);
        }

        Assert.Equal("False", (await cluster.ConditionsAsync())["QuorumSafe"].Status);

        await WaitUntilSafeAsync(cluster);
        await SettleAsync(cluster);
        (await load.StopAsync()).AssertNothingWasNoticedByWhoFollows();
        Assert.NotEmpty((await ReadPodsAsync(cluster))["c1"]);
    }

    [Fact(Explicit = true)]
    public async Task A_node_that_comes_two_minutes_late_stalls_no_update_and_no_zonal_disk_is_given_up()
    {
        var cluster = await CreateAsync("zonal");
        var volumes = await ListVolumesAsync(cluster);

        await Kubernetes.KubectlAsync("cordon", "c1");
        await Kubernetes.KubectlAsync(
            "annotate", "rdc/orders", "-n", cluster.Namespace, "slotwise.dev/restart=1");
        await EventuallyAsync("a new pod has no node", async () =>
            (await ListAsync(cluster, "pods", "{.status.conditions[0].reason}")).Contains("Unschedulable") ? null : "");
        await RemoveAsync("c1");
        for (var seconds = 0; seconds < 120; seconds += 2)
        {
            var stalled = (await cluster.ConditionsAsync())["Stalled"];
            Assert.True(stalled.Status == "False", $"{stalled}");
            await Task.Delay(TimeSpan.FromSeconds(2));
        }

        await PowerAsync("on", "c1");
        await AssertWholeAsync(cluster);
        Assert.Equal(volumes, await ListVolumesAsync(cluster));
    }

    [Fact(Explicit = true)]
    public async Task A_node_that_shuts_down_in_15_seconds_costs_no_write()
    {
        var cluster = await CreateAsync("zonal");
        await using var load = await FullLoad.StartAsync(cluster, keys: 1000, rate: 200);
        var (node, pods) = await FindMasterNodeAsync(cluster);

        await PowerAsync("shutdown", node);
        await Task.Delay(TimeSpan.FromSeconds(10));
        Assert.Equal(pods, (await ReadPodsAsync(cluster))[node]);
        await PowerAsync("on", node);
        await SettleAsync(cluster);

        (await load.StopAsync()).AssertNothingWasNoticedByWhoFollows();
    }

    [Fact(Explicit = true)]
    public async Task Four_shards_take_writes_again_after_a_zone_of_two_nodes_is_lost()
    {
        var cluster = await CreateAsync("zonal", shards: 4);
        var pods = await ReadPodsAsync(cluster);
        var masters = (await cluster.GetAsync())["status"]!["shards"]!.AsArray().Select(shard => $"{shard!["master"]}");
        var zone = Nodes.Chunk(2).Take(2).MaxBy(one => one.SelectMany(node => pods[node]).Intersect(masters).Count())!;
        var survivor = await Kubernetes.KubectlAsync(
            "get", "pod", pods["c1"].First(), "-n", cluster.Namespace, "-o=jsonpath={.status.podIP}");

        await PowerAsync("off", zone);

        var writes = string.Concat(Enumerable.Range(0, 40).Select(key => $"SET lost-zone:{key} 1 PX 1\n"));
        await EventuallyAsync("every shard takes writes", async () =>
            await cluster.CliAsync(["-c", "-h", survivor], writes, seconds: 3) is var result
            && result.Output.Split('\n').Count(line => line == "OK") == 40 ? null : $"{result}");
        await PowerAsync("on", zone);
        await AssertWholeAsync(cluster, shards: 4);
    }

    static async Task AssertWholeAsync(TestCluster cluster, int shards = 3)
    {
        await SettleAsync(cluster);
        await cluster.AssertWholeAsync(shards, 1);
        Assert.Equal(Keys, await cluster.CountKeysAsync());
    }

    static async Task<ILookup<string, string>> ReadPodsAsync(TestCluster cluster) =>
        (await ListAsync(cluster, "pods", "{.spec.nodeName} {.metadata.name}"))
            .Select(line => line.Split(' ')).ToLookup(pod => pod[0], pod => pod[1]);

    static async Task<(string Node, List<string> Pods)> FindMasterNodeAsync(TestCluster cluster)
    {
        var master = await FindMasterAsync(cluster);
        var node = (await ReadPodsAsync(cluster)).Single(pods => pods.Contains(master));
        return (node.Key, [.. node]);
    }

    async Task PowerAsync(string action, params string[] nodes) =>
        await Task.WhenAll(nodes.Select(node => Kubernetes.LocalkubeAsync("host", action, node)));

    async Task RemoveAsync(string node)
    {
        await PowerAsync("off", node);
        await Kubernetes.KubectlAsync("delete", "node", node);
    }

    async Task<TestCluster> CreateAsync(string kind, int shards = 3, params string[] more)
    {
        // The operator runs on this machine, so that it survives every node.
        var ns = await CreateNamespaceAsync("nodes", hasOperator: false);
        await ns.StartOperatorAsync();
        var cluster = ns.Cluster("orders");
        await cluster.ApplyAsync(shards, 1, [$"storage: {{size: 1Gi, storageClassName: {kind}}}", .. more]);
        await cluster.WaitUntilReadyAsync();

        // If the best pod for a first master starts late, another pod gets the slots.
        await WaitUntilSafeAsync(cluster);
        await cluster.WaitForConditionAsync("QuorumSafe", "Spread");
        await cluster.WriteKeysAsync(Keys);
        return cluster;
    }

    /// <summary>One master hands over every five minutes.</summary>
    static Task WaitUntilSafeAsync(TestCluster cluster) =>
        Eventually.SeenAsync("the cluster is safe", TimeSpan.FromMinutes(20), async () =>
            (await cluster.ConditionsAsync())["QuorumSafe"] is { Status: not "True" } risk ? $"{risk}" : null);
}
