using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>A master is lost in the middle of a slot. A client writes to its replica from the first moment.</summary>
[Collection(OneAtATime.Name)]
public sealed class LostSourceTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 300_000;
    const int Batch = 5000;
    const int Start = 1_000_000;

    /// <summary>Its slot belongs to the last shard.</summary>
    const string Tag = "{a}";

    static readonly RedisConnectionOptions Patient = new() { CommandTimeout = TimeSpan.FromSeconds(30) };

    [Theory]
    [InlineData("kill", "Standard", Traits = ["Suite", "Cluster"])]
    [InlineData("pause", "Standard")]
    [InlineData("kill", "Fast")]
    [InlineData("kill", "Standard", true)]
    public async Task No_counter_begins_anew_and_the_scaling_ends(string fault, string nodeLoss, bool losesAll = false)
    {
        Kubernetes.SkipUnlessLocal("servers that can be killed and frozen");
        var cluster = (await CreateNamespaceAsync("source")).Cluster("orders") with { IsSecured = false };
        await cluster.ApplyAsync(3, 1, $"recovery: {{nodeLoss: {nodeLoss}}}");
        await cluster.WaitUntilReadyAsync();
        var masters = await MastersOfAsync(cluster);
        var pod = masters[2];
        await using var source = await ConnectAsync(cluster, pod);
        await using var replica = await ConnectAsync(cluster, pod == "orders-2-0" ? "orders-2-1" : "orders-2-0");
        foreach (var batch in Enumerable.Range(0, Keys).Chunk(Batch))
        {
            await source.ExecuteAsync(
                new RedisCommand(["MSET", .. batch.SelectMany(key => (RedisArgument[])[$"{Tag}{key}", Start])]));
        }

        await cluster.ChangeAsync("\"shards\": 2");
        await EventuallyAsync("keys move", async () =>
            await source.ExecuteAsync(ServerCommands.DbSize) < Keys - Batch ? null : "none has left");
        var lost = losesAll ? masters : [pod];
        await Task.WhenAll(lost.Select(one => Kubernetes.LocalkubeAsync([fault, one, "-n", cluster.Namespace])));
        await EventuallyAsync("the replica sends clients after the moved keys", () => CountAsync(replica));
        if (fault == "pause")
        {
            await Kubernetes.LocalkubeAsync(["resume", pod, "-n", cluster.Namespace]);
        }

        await cluster.WaitUntilShapedAsync(2, 1, OneAtATime.ScalesWithin);
        Assert.Equal(Keys, await cluster.CountKeysAsync());
    }

    [Fact]
    public async Task A_target_is_lost_whose_successor_does_not_count_the_moved_keys()
    {
        Kubernetes.SkipUnlessLocal("servers that can be killed");
        var ns = await CreateNamespaceAsync("target");
        var cluster = ns.Cluster("orders") with { IsSecured = false, Image = "redis:8.8" };
        await cluster.ApplyAsync(3, 1);
        await cluster.WaitUntilReadyAsync();
        var masters = await MastersOfAsync(cluster);
        await using var source = await ConnectAsync(cluster, masters[2]);
        await using var target = await ConnectAsync(cluster, masters[0]);
        await cluster.ChangeAsync("\"paused\": true");
        await cluster.WaitForConditionAsync("Reconciling", "Paused");
        var (slot, id) = (SlotHash.Of(Tag), new RedisCommand("CLUSTER", "MYID"));
        var (from, to) = ((await source.ExecuteAsync(id)).AsText()!, (await target.ExecuteAsync(id)).AsText()!);
        await source.ExecuteAsync(new RedisCommand("CLUSTER", "SETSLOT", slot, "MIGRATING", to));
        await target.ExecuteAsync(
            [new("CLUSTER", "SETSLOT", slot, "IMPORTING", from), new("ASKING"), new("INCR", Tag), new("WAIT", 1, 0)]);

        await Kubernetes.LocalkubeAsync(["kill", masters[0], "-n", cluster.Namespace]);
        await cluster.ChangeAsync("\"paused\": false");

        await cluster.WaitUntilShapedAsync(3, 1, OneAtATime.ScalesWithin);
        Assert.Equal(1, await cluster.CountKeysAsync());
    }

    static async Task<string[]> MastersOfAsync(TestCluster cluster) =>
        [.. (await cluster.GetAsync())["status"]!["shards"]!.AsArray().Select(shard => $"{shard!["master"]}")];

    static Task<RedisConnection> ConnectAsync(TestCluster cluster, string pod) => RedisConnection.ConnectAsync(
        new RedisEndpoint($"{pod}.orders-nodes.{cluster.Namespace}.svc", cluster.Port), null, Patient);

    /// <summary>Writes for a second, first to the keys that were under way. Null once the slot is open there.</summary>
    static async Task<string?> CountAsync(RedisConnection server)
    {
        var next = await server.ExecuteAsync(new RedisCommand("CLUSTER", "GETKEYSINSLOT", SlotHash.Of(Tag), 10));
        var keys = next.Items.ToArray().Select(key => key.AsText()!)
            .Concat(Enumerable.Range(0, Keys / Batch).Select(index => $"{Tag}{((index + 1) * Batch) - 1}"));
        RedisCommand[] writes = [.. keys.Select(key => new RedisCommand("INCR", key))];
        for (var round = 0; round < 200; round++)
        {
            var replies = await server.ExecuteAsync(writes);
            Assert.DoesNotContain(replies, reply => reply.TryGetInteger(out var count) && count <= Start);
            if (replies.Any(reply => reply.ErrorCode == "ASK"))
            {
                return null;
            }

            await Task.Delay(5);
        }

        return $"it holds {await server.ExecuteAsync(ServerCommands.DbSize)} keys, and answers no ASK";
    }
}
