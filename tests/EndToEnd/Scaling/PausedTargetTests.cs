using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>Backups and throttling send CLIENT PAUSE, at which Redis cancels the import of slots.</summary>
[Collection(OneAtATime.Name)]
public sealed class PausedTargetTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task Scaling_finishes_after_a_client_pause_has_cancelled_an_import()
    {
        var ns = await CreateNamespaceAsync("paused");
        var cluster = ns.Cluster("orders") with { IsSecured = false, Image = "redis:8.8" };
        await cluster.ApplyAsync(1, 0);
        await cluster.WaitUntilReadyAsync();
        await using var dataset = new Dataset(cluster, 5000);
        await dataset.WriteAsync();
        await using var source = await ConnectAsync(cluster, "orders-0-0");
        await source.ExecuteAsync(ServerCommands.ConfigSet("rdb-key-save-delay", "100000"));

        await cluster.ChangeAsync("\"shards\": 2");
        await EventuallyAsync("the source exports slots", async () =>
            (await source.ExecuteAsync(SlotJobCommands.RedisTasks)).Count > 0 ? null : "it lists no job");
        await using var target = await ConnectAsync(cluster, "orders-1-0");
        await EventuallyAsync("a pause cancels an import", async () =>
        {
            await target.ExecuteAsync(new RedisCommand("CLIENT", "PAUSE", 10, "WRITE"));
            var jobs = await target.ExecuteAsync(SlotJobCommands.RedisTasks);
            return jobs.Any(job => job.WasCancelledByPause) ? null : "no import was running";
        });
        await source.ExecuteAsync(ServerCommands.ConfigSet("rdb-key-save-delay", "0"));

        await cluster.WaitUntilShapedAsync(2, 0, OneAtATime.ScalesWithin);
        await dataset.AssertThereAsync();
    }

    static Task<RedisConnection> ConnectAsync(TestCluster cluster, string pod) => RedisConnection.ConnectAsync(
        new RedisEndpoint($"{pod}.orders-nodes.{cluster.Namespace}.svc", cluster.Port));
}
