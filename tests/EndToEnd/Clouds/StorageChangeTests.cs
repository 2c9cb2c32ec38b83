using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;

namespace Slotwise.EndToEnd.Clouds;

public sealed class StorageChangeTests(KubernetesFixture kubernetes) : CloudTest(kubernetes)
{
    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task A_cache_gets_volumes_and_its_master_is_replaced_with_its_volume()
    {
        var cluster = await CreateAsync(1);
        await cluster.WriteKeysAsync(100);

        await MoveToAsync(cluster, "1Gi", "local");
        var volumes = await ListVolumesAsync(cluster);
        Assert.Contains("with a new volume", await ReplaceAsync(cluster, await FindMasterAsync(cluster)));

        Assert.Single(volumes.Intersect(await ListVolumesAsync(cluster)));
        Assert.Equal(100, await cluster.CountKeysAsync());
    }

    [Fact]
    public async Task Volumes_are_added_change_their_class_and_shrink_under_load()
    {
        var cluster = await CreateAsync(2, isSecured: true);
        await using var load = await FullLoad.StartAsync(cluster, rate: 300);

        await MoveToAsync(cluster, "2Gi", "zonal");
        await MoveToAsync(cluster, "2Gi", "local");
        await MoveToAsync(cluster, "1Gi", "local");

        (await load.StopAsync()).AssertNothingWasNoticedByWhoFollows();
        await cluster.AssertWholeAsync(2, 1);
    }

    [Fact]
    public async Task A_missing_class_and_a_small_size_cost_no_volume()
    {
        var cluster = await CreateAsync(2, isSecured: false, "storage: {size: 64Mi, storageClassName: sized}");
        await cluster.WriteKeysAsync(1000);
        var volumes = await ListVolumesAsync(cluster);

        await ChangeAsync(cluster, "16Ki", "sized");
        await cluster.WaitForConditionAsync("Stalled", "VolumeTooSmall");
        Assert.Equal(volumes, await ListVolumesAsync(cluster));

        await ChangeAsync(cluster, "64Mi", "nowhere");
        await cluster.WaitForConditionAsync("Stalled", "StorageClassMissing");
        Assert.Equal(4, (await cluster.AddressesAsync()).Count);

        await MoveToAsync(cluster, "64Mi", "sized");
        Assert.Equal(volumes, await ListVolumesAsync(cluster));
        Assert.Equal(1000, await cluster.CountKeysAsync());
    }

    [Fact]
    public async Task A_pod_that_ends_before_its_turn_for_a_volume_comes_back()
    {
        Kubernetes.SkipUnlessLocal("its StorageClasses");
        var cluster = (await CreateNamespaceAsync("storage")).Cluster("orders");
        await cluster.ApplyAsync(1, 2);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);

        var moving = MoveToAsync(cluster, "1Gi", "zonal");
        await EventuallyAsync("a PVC exists", async () => (await cluster.ClaimsAsync()).Count > 0 ? null : "none does");
        await Kubernetes.KubectlAsync("delete", "pod", "orders-0-2", "-n", cluster.Namespace, "--wait=false");

        await moving;
        Assert.Equal(100, await cluster.CountKeysAsync());
    }

    static Task ChangeAsync(TestCluster cluster, string size, string kind) =>
        cluster.ChangeAsync($$""" "storage": {"size": "{{size}}", "storageClassName": "{{kind}}"} """);

    static async Task MoveToAsync(TestCluster cluster, string size, string kind)
    {
        var wanted = (await cluster.HostsAsync()).Select(_ => $"{size} {kind}").ToList();
        await ChangeAsync(cluster, size, kind);
        await EventuallyAsync($"all volumes have {size} of {kind}", async () =>
            await ListAsync(cluster, "pvc", "{.status.capacity.storage} {.spec.storageClassName}") is var claims
            && claims.SequenceEqual(wanted) ? null : string.Join(", ", claims));
        await SettleAsync(cluster);
        Assert.All(await cluster.AskAllAsync("INFO", "persistence"), info => Assert.Contains("aof_enabled:1", info));
    }

    async Task<TestCluster> CreateAsync(int shards, bool isSecured = false, params string[] more)
    {
        Kubernetes.SkipUnlessLocal("its StorageClasses");
        var cluster = (await CreateNamespaceAsync("storage")).Cluster("orders") with { IsSecured = isSecured };
        await cluster.ApplyAsync(shards, 1, more);
        await cluster.WaitUntilReadyAsync();
        return cluster;
    }
}
