using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;
using Slotwise.EndToEnd.Scaling;

namespace Slotwise.EndToEnd.Exposure;

/// <summary>spec.access comes and goes while the cluster is in use.</summary>
[Collection(OneAtATime.Name)]
[Trait("Suite", "Cluster")]
public sealed class SwitchingTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 30;

    [Fact]
    public async Task Clients_outside_and_inside_are_served_at_once_and_no_server_restarts()
    {
        var ns = await CreateNamespaceAsync("access");
        var cluster = ns.Cluster("orders");
        var outside = new Outside(cluster);
        await cluster.ApplyAsync(3, 0);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        var processes = await cluster.ProcessesAsync();
        await using var load = await FullLoad.StartAsync(cluster, keys: 1000, rate: 300);

        await cluster.ChangeAsync("\"access\": {\"type\": \"NodePort\"}");
        await outside.WaitUntilExposedAsync();
        await outside.AssertKeysAreReadAsync(Keys);
        await outside.AssertEveryAddressLeadsToItsNodeAsync(pods: 3);
        await cluster.AssertWholeAsync(3, 0);

        await cluster.ChangeAsync("\"access\": null");
        await EventuallyAsync("nothing of the gateway is left", async () =>
            await ns.KubectlAsync("get", "deployments,pods,services,secrets,poddisruptionbudgets", "-l", "slotwise.dev/gateway", "-o", "name") is { Length: > 0 } left ? left : null);
        await EventuallyAsync("no server has the gateway's user", async () =>
            Array.Find(await cluster.AskAllAsync("ACL", "USERS"), users => users.Contains("slotwise-gateway", StringComparison.Ordinal)));
        Assert.Equal("", await outside.AddressAsync());
        Assert.DoesNotContain("Exposed", (await cluster.ConditionsAsync()).Keys);
        Assert.Equal(processes, await cluster.ProcessesAsync());
        (await load.StopAsync()).AssertNothingWasNoticed();
    }
}
