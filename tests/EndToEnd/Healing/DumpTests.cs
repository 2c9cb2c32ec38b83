using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Healing;

/// <summary>Clusters with volumes, but without an append-only file.</summary>
public sealed class DumpTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task The_only_server_keeps_its_keys_when_its_pod_is_deleted()
    {
        var cluster = (await CreateNamespaceAsync("dump")).Cluster("orders");
        await cluster.ApplyAsync(1, 0, "storage: {size: 1Gi}", "config: {appendonly: 'no'}");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(1000);

        await Kubernetes.KubectlAsync("delete", "pod", "orders-0-0", "-n", cluster.Namespace);
        await EventuallyAsync("the server has started from its dump", async () =>
            (await cluster.EventsAsync()).Any(line => line.Contains("RestoredFromDump")) ? null : "no event says so");
        await cluster.WaitUntilReadyAsync();

        Assert.Equal(1000, await cluster.CountKeysAsync());
    }
}
