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
    public async Task No_counter_begins_anew_and_the_scaling_ends(string fault, string nodeLoss)
    {
        Kubernetes.SkipUnlessLocal("servers that can be killed and frozen");
        var cluster = (await CreateNamespaceAsync("source")).Cluster("orders") with { IsSecured = false };
        await cluster.ApplyAsync(3, 1, $"recovery: {{nodeLoss: {nodeLoss}}}");
        await cluster.WaitUntilReadyAsync();
        var pod = $"{(await cluster.GetAsync())["status"]!["shards"]![2]!["master"]}";
        await using var source = await ConnectAsync(pod);
        await using var replica = await ConnectAsync(pod == "orders-2-0" ? "orders-2-1" : "orders-2-0");
        foreach (var batch in Enumerable.Range(0, Keys).Chunk(Batch))
        {
            await source.ExecuteAsync(
                new RedisCommand(["MSET", .. batch.SelectMany(key => (RedisArgument[])[$"{Tag}{key}", Start])]));
        }

        await cluster.ChangeAsync("\"shards\": 2");
        await EventuallyAsync("keys move", async () =>
            await source.ExecuteAsync(ServerCommands.DbSize) < Keys - Batch ? null : "none has left");
        await Kubernetes.LocalkubeAsync([fault, pod, "-n", cluster.Namespace]);
        await EventuallyAsync("the replica sends clients after the moved keys", () => CountAsync(replica));
        if (fault == "pause")
        {
            await Kubernetes.LocalkubeAsync(["resume", pod, "-n", cluster.Namespace]);
        }

        await cluster.WaitUntilShapedAsync(2, 1, OneAtATime.ScalesWithin);
        Assert.Equal(Keys, await cluster.CountKeysAsync());

        Task<RedisConnection> ConnectAsync(string name) => RedisConnection.ConnectAsync(
            new RedisEndpoint($"{name}.orders-nodes.{cluster.Namespace}.svc", cluster.Port), null, Patient);
    }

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
