using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>Backups and throttling send CLIENT PAUSE, at which Redis cancels the import of slots.</summary>
[Collection(OneAtATime.Name)]
public sealed class PausedTargetTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>After two failed jobs, the slots move key by key, which the source's failed job must not block.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Scaling_finishes_after_client_pauses_have_cancelled_imports(int imports)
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
        for (var cancelled = 0; cancelled < imports; cancelled++)
        {
            await EventuallyAsync("the source exports slots", async () =>
                (await source.ExecuteAsync(SlotJobCommands.RedisTasks)).Any(job => job.State == SlotMoveJobState.InProgress)
                    ? null
                    : "it runs no job");
            await using var target = await ConnectAsync(cluster, "orders-1-0");
            await target.ExecuteAsync(new RedisCommand("CLIENT", "PAUSE", 10, "WRITE"));
            var jobs = await target.ExecuteAsync(SlotJobCommands.RedisTasks);
            Assert.Equal(cancelled + 1, jobs.Count(job => job.WasCancelledByPause));
        }

        await source.ExecuteAsync(ServerCommands.ConfigSet("rdb-key-save-delay", "0"));

        await cluster.WaitUntilShapedAsync(2, 0, OneAtATime.ScalesWithin);
        await dataset.AssertThereAsync();

        // A replica would delete keys that arrive one by one in the slots of the last job, if that has failed.
        await using var owner = await ConnectAsync(cluster, "orders-1-0");
        var last = (await owner.ExecuteAsync(SlotJobCommands.RedisTasks))[0];
        var moved = (await owner.ExecuteAsync(ClusterCommands.Nodes)).Myself!.Slots;
        Assert.Equal(imports == 1, last.State == SlotMoveJobState.Done);
        Assert.Equal(imports == 1, last.Slots.Overlaps(moved));
    }

    static Task<RedisConnection> ConnectAsync(TestCluster cluster, string pod) => RedisConnection.ConnectAsync(
        new RedisEndpoint($"{pod}.orders-nodes.{cluster.Namespace}.svc", cluster.Port));
}
