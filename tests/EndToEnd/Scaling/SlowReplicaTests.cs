using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>The target of a move crashes while its replica has been busy for two seconds.</summary>
[Collection(OneAtATime.Name)]
public sealed class SlowReplicaTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Busy = "local stop = redis.call('TIME')[1] + 4 while redis.call('TIME')[1] + 0 < stop do end";

    static readonly RedisConnectionOptions Patient = new() { CommandTimeout = TimeSpan.FromSeconds(30) };

    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("redis:8.8")]
    [InlineData("valkey/valkey:9.1")]
    public async Task No_old_key_is_lost(string image)
    {
        var cluster = (await CreateNamespaceAsync("slow")).Cluster("orders") with { IsSecured = false, Image = image };
        await cluster.ApplyAsync(2, 1);
        await cluster.WaitUntilReadyAsync();
        await using var dataset = new Dataset(cluster, 100_000);
        await dataset.WriteAsync();
        var shards = (await cluster.GetAsync())["status"]!["shards"]!.AsArray();
        var masters = shards.Select(shard => $"{shard!["master"]}").ToList();
        await using var source = await ConnectAsync(cluster, masters[1]);
        await using var target = await ConnectAsync(cluster, masters[0]);
        await using var replica = await ConnectAsync(cluster, masters[0] == "orders-0-0" ? "orders-0-1" : "orders-0-0");

        // Without this delay, a job would be over before the replica is busy.
        await source.ExecuteAsync(ServerCommands.ConfigSet("rdb-key-save-delay", "-20"));
        var before = await ReadOffsetAsync();
        await cluster.ChangeAsync("\"shards\": 1");
        await Eventually.SeenAsync("keys arrive", Patience, async () =>
        {
            for (var poll = 0; poll < 1000 && await ReadOffsetAsync() < before + 500_000; poll++)
            {
                await Task.Delay(1);
            }

            return await ReadOffsetAsync() < before + 500_000 ? "none has" : null;
        });
        var busy = replica.ExecuteAsync(new RedisCommand("EVAL_RO", Busy, 0));
        await Task.Delay(TimeSpan.FromSeconds(2));
        Assert.NotEqual(0, await source.ExecuteAsync(ServerCommands.DbSize));
        await Assert.ThrowsAnyAsync<RedisConnectionException>(
            () => target.ExecuteAsync(new RedisCommand("SHUTDOWN", "NOSAVE", "NOW", "FORCE")));
        await busy;

        await cluster.WaitUntilShapedAsync(1, 1, OneAtATime.ScalesWithin);
        await dataset.AssertThereAsync();

        async Task<long> ReadOffsetAsync() =>
            (await target.ExecuteAsync(ServerCommands.Info("replication"))).MasterOffset;
    }

    static Task<RedisConnection> ConnectAsync(TestCluster cluster, string pod) => RedisConnection.ConnectAsync(
        new RedisEndpoint($"{pod}.orders-nodes.{cluster.Namespace}.svc", cluster.Port), null, Patient);
}
