using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Mistakes;

public sealed class StrayKeyTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>Redis 8.8 does not count such keys by slot. The remedy is that of docs/conditions.md.</summary>
    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("redis:8.8")]
    public async Task A_key_whose_mark_ended_with_its_master_is_reported_and_comes_back(string image)
    {
        var ns = await CreateNamespaceAsync("stray");
        var cluster = ns.Cluster("orders") with { Image = image };
        await cluster.ApplyAsync(2, 1);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        var nodes = ClusterNodesTable.Parse((await cluster.AskAllAsync("CLUSTER", "NODES"))[0]).Nodes;
        var slot = SlotHash.Of("stray");
        var owner = nodes.Single(node => node.Slots.Contains(slot));
        var other = nodes.Single(node => node.IsMaster && node != owner);
        var successor = nodes.Single(node => node.MasterId == other.Id);

        await WhilePausedAsync(async () =>
        {
            await cluster.CliAsync(["-h", other.Ip], $"{Mark(slot)}ASKING\nSET stray found\nWAIT 1 5000\n");
            await ns.KubectlAsync("delete", "pod", cluster.PodOf(other));
        });
        await cluster.WaitForConditionAsync("Ready", "StrayKeys", cluster.PodOf(successor));

        var marks = image == "redis:7.0" ? Mark(slot) : string.Concat(Enumerable.Range(0, 16384).Select(Mark));
        await WhilePausedAsync(() => cluster.CliAsync(["-h", successor.Ip, "--pipe"], marks));
        await Eventually.SeenAsync("clients see the key", Patience, async () =>
            (await cluster.AskAsync(owner.Ip, "-c", "GET", "stray")).Trim() == "found" ? null : "they do not");
        await cluster.WaitUntilShapedAsync(2, 1, Patience);
        Assert.Equal(101, await cluster.CountKeysAsync());

        string Mark(int marked) => $"CLUSTER SETSLOT {marked} IMPORTING {owner.Id}\n";

        async Task WhilePausedAsync(Func<Task> actAsync)
        {
            await cluster.ChangeAsync("\"paused\": true");
            await cluster.WaitForConditionAsync("Reconciling", "Paused");
            await actAsync();
            await cluster.ChangeAsync("\"paused\": false");
        }
    }
}
