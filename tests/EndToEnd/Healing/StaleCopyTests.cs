using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Healing;

public sealed class StaleCopyTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>The operator needs many pipelines to delete this many copies.</summary>
    const int Copies = 50_000;

    /// <summary>Redis 8.8 does not report in which slots the promoted replica has copies.</summary>
    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("redis:8.8")]
    public async Task A_master_that_took_a_slot_while_cut_off_becomes_a_replica_and_its_writes_survive(string image)
    {
        var ns = await CreateNamespaceAsync("stale");
        var cluster = ns.Cluster("orders") with { Image = image, IsSecured = false };
        await cluster.ApplyAsync(3, 1, "config: {cluster-node-timeout: 5000}");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        var nodes = ClusterNodesTable.Parse((await cluster.AskAllAsync("CLUSTER", "NODES"))[0]).Nodes;
        var slot = SlotHash.Of("cart");
        var source = nodes.Single(node => node.Slots.Contains(slot));
        var target = nodes.First(node => node.IsMaster && node != source);
        var successor = nodes.Single(node => node.MasterId == target.Id);
        var peers = nodes.Where(node => node != target).Select(cluster.PodOf);

        // With the highest epoch, the target keeps that epoch when it takes the slot, so the election outranks it.
        var epoch = (await cluster.AskAsync(target.Ip, "CLUSTER", "BUMPEPOCH")).Trim().Split(' ')[1];
        await EventuallyAsync("all servers know the target's epoch", async () =>
            (await cluster.AskAllAsync("CLUSTER", "NODES")).FirstOrDefault(
                table => $"{ClusterNodesTable.Parse(table).Find(target.Id)!.ConfigEpoch}" != epoch));

        // The slot's keys reach the target and its replica. Only the target, which the operator still
        // reaches, learns that the move is complete.
        await cluster.ChangeAsync("\"paused\": true");
        await cluster.WaitForConditionAsync("Reconciling", "Paused");
        await SendAsync(target, $"CLUSTER SETSLOT {slot} IMPORTING {source.Id}");
        await SendAsync(source, $"CLUSTER SETSLOT {slot} MIGRATING {target.Id}");
        var copies = Enumerable.Range(0, Copies).Select(number => $"ASKING\nSET {{cart}}:{number} old\n");
        await cluster.CliAsync(["-h", target.Ip, "--pipe"], string.Concat(copies));
        await SendAsync(target, "ASKING", "SET {cart}:kept old", "ASKING", "SET {cart}:deleted old", "WAIT 1 5000");
        await Kubernetes.LocalkubeAsync(["cut", cluster.PodOf(target), "-n", ns.Name, .. peers]);
        await SendAsync(target, $"CLUSTER SETSLOT {slot} NODE {target.Id}", "SET {cart}:kept new", "DEL {cart}:deleted");

        await cluster.ChangeAsync("\"paused\": false");
        await EventuallyAsync("the replica is elected", async () =>
            (await cluster.AskAsync(successor.Ip, "ROLE")).StartsWith("master", StringComparison.Ordinal) ? null : "no");
        await Kubernetes.LocalkubeAsync(["mend", cluster.PodOf(target), "-n", ns.Name]);

        await EventuallyAsync("the deletion is reported", async () =>
            (await cluster.EventsAsync()).Any(line => line.StartsWith("StaleKeysDeleted:", StringComparison.Ordinal))
                ? null
                : string.Join('\n', (await cluster.ConditionsAsync()).Values));
        await cluster.WaitUntilShapedAsync(3, 1, Patience);
        Assert.Equal("new", (await cluster.AskAsync(source.Ip, "-c", "GET", "{cart}:kept")).Trim());
        Assert.Equal(101 + Copies, await cluster.CountKeysAsync());

        async Task SendAsync(ClusterNode server, params string[] commands)
        {
            var result = await cluster.CliAsync(["-h", server.Ip], string.Concat(commands.Select(line => $"{line}\n")));
            Assert.All(result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), reply => Assert.Matches("^(OK|1)$", reply));
        }
    }
}
