using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;

namespace Slotwise.EndToEnd.Networks;

/// <summary>spec.announce with a real kube-proxy. ANNOUNCE=ServiceAddresses runs any other test with it.</summary>
public sealed class ServiceAddressTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Services = "ServiceAddresses";

    [Fact]
    public async Task A_cluster_switches_on_and_off_under_load_without_a_restart()
    {
        var ns = await CreateNamespaceAsync("announce");
        var cluster = ns.Cluster("orders") with { Announce = null };
        await cluster.ApplyAsync(2, 1);
        await cluster.WaitUntilReadyAsync();
        var processes = await cluster.ProcessesAsync();
        await using var load = await FullLoad.StartAsync(cluster, keys: 1000, rate: 100);

        await cluster.ChangeAsync($"\"announce\": \"{Services}\"");
        await cluster.WaitUntilShapedAsync(2, 1, Patience);
        await WaitUntilAnnouncedAsync(cluster, cluster.ServiceAddressesAsync);
        await cluster.ChangeAsync("\"announce\": null");
        await WaitUntilAnnouncedAsync(cluster, cluster.AddressesAsync);

        (await load.StopAsync()).AssertNothingWasNoticed();
        Assert.Equal(processes, await cluster.ProcessesAsync());
    }

    [Fact]
    public async Task A_quota_is_named_while_the_cluster_serves()
    {
        var ns = await CreateNamespaceAsync("service-quota");
        var cluster = ns.Cluster("orders") with { Announce = Services };
        var others = (await ns.KubectlAsync("get", "services", "-o", "name")).Split("service/").Length - 1;
        await ns.KubectlAsync("create", "quota", "few", $"--hard=services={others + 3}");
        await ns.KubectlAsync("wait", "quota/few", "--for=jsonpath={.status.used}");

        await cluster.ApplyAsync(1, 1);
        await cluster.WaitForConditionAsync("Stalled", "ServiceRefused", "raise the namespace's quota");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        await ns.KubectlAsync("delete", "quota", "few");

        await WaitUntilAnnouncedAsync(cluster, cluster.ServiceAddressesAsync);
        Assert.Equal(100, await cluster.CountKeysAsync());
    }

    /// <summary>Law 6.</summary>
    [Fact]
    public async Task Clusters_stay_apart_when_one_gets_a_Service_address_of_the_other()
    {
        var ns = await CreateNamespaceAsync("reused-address");
        var ours = ns.Cluster("ours") with { Announce = Services };
        var theirs = ours with { Name = "theirs" };
        await Task.WhenAll(ours.ApplyAsync(2, 1), theirs.ApplyAsync(1, 0));
        await Task.WhenAll(ours.WaitUntilReadyAsync(), theirs.WaitUntilReadyAsync());
        await Task.WhenAll(ours.WriteKeysAsync(100), theirs.WriteKeysAsync(7));
        var master = (string)(await ours.GetAsync())["status"]!["shards"]![0]!["master"]!;
        var path = $"/api/v1/namespaces/{ns.Name}/services";
        var address = (string)(await Kubernetes.ReadAsync($"{path}/{master}-address"))["spec"]!["clusterIP"]!;
        var spec = (await Kubernetes.ReadAsync($"{path}/theirs-0-0-address"))["spec"]!.AsObject();
        spec["clusterIP"] = address;
        spec.Remove("clusterIPs");

        await ours.ChangeAsync("\"paused\": true");
        await ours.WaitForConditionAsync("Reconciling", "Paused");
        await ns.KubectlAsync("delete", "service", $"{master}-address");
        await Kubernetes.ApplyAsync($$"""
            {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "reused", "namespace": "{{ns.Name}}"},
             "spec": {{spec.ToJsonString()}} }
            """);
        await Eventually.SeenAsync("the address leads to the other cluster", Patience, async () =>
            (await ours.CliAsync(["-h", address, "DBSIZE"], seconds: 1)).Output.Trim() == "7" ? null : "not yet");
        var replica = master.EndsWith('0') ? "ours-0-1" : "ours-0-0";
        await Kubernetes.LocalkubeAsync("kill", replica, "-n", ns.Name);
        await ns.KubectlAsync("delete", "pod", "ours-1-1");
        await Eventually.SeenAsync("a replica has tried to log in to the other cluster", Patience, async () =>
            (await theirs.AskAllAsync("ACL", "LOG"))[0].Contains("replication") ? null : "not yet");
        await ours.ChangeAsync("\"paused\": false");

        await WaitUntilAnnouncedAsync(ours, ours.ServiceAddressesAsync);
        await ours.WaitUntilShapedAsync(2, 1, Patience);
        await theirs.AssertWholeAsync(1, 0);
        Assert.Equal((100, 7), (await ours.CountKeysAsync(), await theirs.CountKeysAsync()));
    }

    static Task WaitUntilAnnouncedAsync(TestCluster cluster, Func<Task<IReadOnlyList<string>>> readAsync) =>
        Eventually.SeenAsync("every server knows all nodes at these addresses", Patience, async () =>
        {
            var wanted = (await readAsync()).Order().ToList();

            // A server may be restarting, and gives no table then.
            var tables = await Task.WhenAll((await cluster.AddressesAsync())
                .Select(async address => (await cluster.CliAsync(["-h", address, "CLUSTER", "NODES"])).Output));
            return Array.Find(tables, table => !wanted.SequenceEqual(
                table.Trim().Split('\n').Select(line => line.Split(' ', ':').ElementAtOrDefault(1)).Order()));
        });
}
