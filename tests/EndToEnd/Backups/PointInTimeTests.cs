using Slotwise.Data.Tests;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Backups;

public sealed class PointInTimeTests(KubernetesFixture kubernetes) : RecoveryTest(kubernetes)
{
    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task A_flush_is_undone_in_place_and_a_lost_namespace_comes_back_with_the_last_write()
    {
        var ns = await CreateNamespaceAsync("point-in-time");
        using var server = new StoreServer("rclone", $"{Kubernetes.OwnAddress()}");
        var store = await RestoreJobTests.ConnectAsync(ns, server);
        string[] spec =
        [
            $"backup: {{store: {store}, continuous: {{enabled: true}} }}",
            $"restoreFrom: {{store: {store}, time: latest, startEmptyIfNoBackup: true}}",
        ];
        var cluster = ns.Cluster("orders") with { Image = "redis:8.8" };
        await cluster.ApplyAsync(1, 0, spec[0]);
        await cluster.WaitForConditionAsync("Archiving", "Archiving");
        await cluster.WriteKeysAsync(100);
        await AwaitSecondAsync();
        await cluster.AskAllAsync("FLUSHALL");
        await SendAsync(cluster, "SET", "after-the-flush", "1");
        await cluster.WaitForConditionAsync("Archiving", "Archiving", "before the last flush");

        var doctor = await Kubernetes.SlotwiseAsync("doctor", "orders", "-n", ns.Name);
        await TypeAsync(Find(@"run (slotwise restore .*? --time \S+Z)", doctor.Output) + " --mode Exact --yes");

        Assert.Equal(100, await cluster.CountKeysAsync());
        Assert.Equal("OK", await SendAsync(cluster, "SET", "last", "write"));
        await cluster.WaitForConditionAsync("Archiving", "Archiving");
        await AwaitSecondAsync();
        await ns.DisposeAsync();

        var next = await CreateNamespaceAsync("recovered");
        await RestoreJobTests.CreateSecretAsync(next, server);
        var recovered = cluster with { Namespace = next.Name };
        await recovered.ApplyAsync(2, 0, spec[1]);
        await recovered.WaitForConditionAsync("Restored", "Restored");
        await recovered.WaitUntilReadyAsync();

        Assert.Equal((101, "write"), (await recovered.CountKeysAsync(), await SendAsync(recovered, "GET", "last")));
        using var files = server.Open(prefix: "$(HOME) x");
        Assert.DoesNotContain(files.List("_history.", default), file => file.Name.Contains(".replayed/"));
    }
}
