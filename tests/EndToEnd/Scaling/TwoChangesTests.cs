using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>A change of the shards and a change of the pods do not block each other (law 20).</summary>
[Collection(OneAtATime.Name)]
public sealed class TwoChangesTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string NewImage = "redis:8.8";

    /// <summary>
    /// The upgrade is paused after shard 0. A shard is added, on the new version, and removed again. One slot is also
    /// open towards the older master, which has a key of it, as an earlier operator would have left it.
    /// </summary>
    [Fact]
    public async Task A_scale_in_towards_an_older_master_finishes_when_the_upgrade_is_resumed()
    {
        var cluster = (await CreateNamespaceAsync("versions")).Cluster("orders") with { IsSecured = false };
        await cluster.ApplyAsync(2, 1);
        await cluster.WaitUntilReadyAsync();
        await using var dataset = new Dataset(cluster, 20_000);
        await dataset.WriteAsync();
        await cluster.ChangeAsync($"\"image\": \"{NewImage}\"");
        await Eventually.SeenAsync("shard 0 is upgraded", OneAtATime.ScalesWithin, async () =>
            await ImageAsync(cluster, "orders-0-0") == NewImage && await ImageAsync(cluster, "orders-0-1") == NewImage
                ? null
                : "it has an old pod");
        await cluster.ChangeAsync("\"shards\": 3, \"update\": {\"paused\": true}");
        await cluster.WaitUntilShapedAsync(3, 1, OneAtATime.ScalesWithin);

        await cluster.ChangeAsync("\"shards\": 2");
        await cluster.WaitForConditionAsync("Stalled", "TargetTooOld", "set spec.update.paused to false");
        await using (var older = await ConnectToMasterAsync(cluster, shard: 1))
        {
            Assert.Empty((await older.ExecuteAsync(ClusterCommands.Nodes)).Myself!.Importing);
        }

        await cluster.ChangeAsync("\"paused\": true");
        await cluster.WaitForConditionAsync("Reconciling", "Paused");
        var key = await OpenSlotAsync(cluster);
        await cluster.ChangeAsync("\"paused\": false");
        await cluster.WaitForConditionAsync("Stalled", "TargetTooOld", "open slots cannot move");

        await cluster.ChangeAsync("\"update\": {\"paused\": false}");
        await cluster.WaitUntilShapedAsync(2, 1, OneAtATime.ScalesWithin);

        await cluster.AssertWholeAsync(2, 1);
        Assert.Equal("written meanwhile", (await cluster.AskAsync(cluster.Host, "-c", "GETDEL", key)).Trim());
        await dataset.AssertThereAsync();
    }

    /// <summary>The keys take about 440 MiB, which two shards of 256Mi cannot hold.</summary>
    [Fact]
    public async Task Four_shards_of_256Mi_become_two_of_768Mi_in_one_commit()
    {
        var cluster = (await CreateNamespaceAsync("fewer-larger")).Cluster("orders");
        await cluster.ApplyAsync(4, 1, "resources: {limits: {memory: 256Mi}}");
        await cluster.WaitUntilReadyAsync();
        await using var dataset = new Dataset(cluster, 28_000, valueSize: 16_000);
        await dataset.WriteAsync();

        await cluster.ApplyAsync(2, 1, "resources: {limits: {memory: 768Mi}}");
        await cluster.WaitUntilShapedAsync(2, 1, OneAtATime.ScalesWithin);

        await cluster.AssertWholeAsync(2, 1);
        await dataset.AssertThereAsync();
        Assert.All(await cluster.AskAllAsync("CONFIG", "GET", "maxmemory"), one => Assert.Contains($"{576 << 20}", one));
        Assert.DoesNotContain(await cluster.EventsAsync(), line => line.Contains("InsufficientMemory"));
    }

    /// <summary>Opens a slot from shard 2 to shard 1, and returns a key that it has created on the target.</summary>
    static async Task<string> OpenSlotAsync(TestCluster cluster)
    {
        await using var source = await ConnectToMasterAsync(cluster, shard: 2);
        await using var target = await ConnectToMasterAsync(cluster, shard: 1);
        var from = (await source.ExecuteAsync(ClusterCommands.Nodes)).Myself!;
        var to = (await target.ExecuteAsync(ClusterCommands.Nodes)).Myself!;

        // The tag puts the key into a slot that also has a key of the dataset.
        var key = Enumerable.Range(0, 1000).Select(index => $"{{dataset:{index}}}new")
            .First(name => from.Slots.Contains(SlotHash.Of(name)));
        await target.ExecuteAsync(ClusterCommands.SetSlotImporting(SlotHash.Of(key), from.Id));
        await source.ExecuteAsync(ClusterCommands.SetSlotMigrating(SlotHash.Of(key), to.Id));
        await target.ExecuteAsync(new RedisCommand("ASKING"));
        await target.ExecuteAsync(new RedisCommand("SET", key, "written meanwhile"));
        return key;
    }

    static async Task<string?> ImageAsync(TestCluster cluster, string pod) =>
        (await cluster.Kubernetes.ReadAsync($"/api/v1/namespaces/{cluster.Namespace}/pods"))["items"]!.AsArray()
            .FirstOrDefault(one => $"{one!["metadata"]!["name"]}" == pod)?["spec"]!["containers"]![0]!["image"]!
            .ToString();

    static async Task<RedisConnection> ConnectToMasterAsync(TestCluster cluster, int shard)
    {
        var master = (await cluster.GetAsync())["status"]!["shards"]![shard]!["master"];
        return await RedisConnection.ConnectAsync(
            new RedisEndpoint($"{master}.orders-nodes.{cluster.Namespace}.svc", cluster.Port));
    }
}
