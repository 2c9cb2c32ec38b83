using System.Diagnostics;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;
using Slotwise.EndToEnd.Scaling;
using Slotwise.Entities.Tests;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Capacity;

public sealed class GrowthTests(KubernetesFixture kubernetes) : CapacityTest(kubernetes)
{
    [Fact]
    public async Task A_cluster_that_is_filled_steadily_grows_to_six_shards_and_shrinks_when_it_is_emptied()
    {
        const int KeysPerSecond = 500, Seconds = 170;
        await using var client = await StartAsync(
            "growing", Redis, "128Mi", "autoscaling: {minShards: 3, maxShards: 6, shrinkAfterSeconds: 15}");
        await using var load = await FullLoad.StartAsync(Cluster, keys: 2000, rate: 300);
        var (picture, time, keys) = (new GrowthPicture(), Stopwatch.StartNew(), 0);

        for (; keys < KeysPerSecond * Seconds; keys += KeysPerSecond)
        {
            var commands = Enumerable.Range(keys, KeysPerSecond).Select(key => new RedisCommand("SET", key, Value));
            await Task.WhenAll(SendAsync(client, commands), LookAsync());
        }

        await AwaitShardsAsync(6);
        Assert.Contains("Autoscaling: the keys take", await RunAsync("plan"));
        Assert.All(await ReadMastersAsync(), info => Assert.Null(info["errorstat_OOM"]));
        foreach (var some in Enumerable.Range(0, keys).Chunk(2000))
        {
            var replies = await client.ExecuteAsync([.. some.Select(key => new RedisCommand("DEL", key))]);
            Assert.All(replies, reply => Assert.Equal(RespValue.Integer(1), reply));
        }

        await AwaitShardsAsync(3);
        (await load.StopAsync()).AssertNothingWasNoticedByWhoFollows();
        Say(string.Join('\n', (await Cluster.EventsAsync()).Where(line => line.Contains("scale from"))));
        Assert.Equal(1, (int)(await Cluster.GetAsync())["metadata"]!["generation"]!);
        await File.WriteAllTextAsync(Path.Combine(Repository.Root, "dist/autoscaling.svg"), picture.Draw());

        async Task<int> LookAsync()
        {
            var (second, masters) = (Task.Delay(1000), await ReadMastersAsync());
            picture.Add(time.Elapsed, masters);
            await second;
            return masters.Count;
        }

        Task AwaitShardsAsync(int count) => Eventually.SeenAsync($"{count} shards", OneAtATime.ScalesWithin, async () =>
            await LookAsync() == count && (await Cluster.GetAsync())["status"]!["operation"] is null ? null : "no");
    }

    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task Pods_are_resized_up_and_down_without_a_broken_connection()
    {
        await using var client = await StartAsync("resized", Redis, "256Mi");
        await using var load = await FullLoad.StartAsync(Cluster, keys: 2000, rate: 300);
        var processes = await Cluster.ProcessesAsync();
        var connections = await Task.WhenAll((await EndpointsAsync()).Select(one => RedisConnection.ConnectAsync(one)));
        await Task.Delay(TimeSpan.FromSeconds(10));

        foreach (var (memory, cpu) in new[] { (512, "50m"), (128, "20m"), (256, "20m") })
        {
            await Cluster.ChangeAsync(
                $"\"resources\": {{\"limits\": {{\"memory\": \"{memory}Mi\"}}, \"requests\": {{\"cpu\": \"{cpu}\"}}}}");
            var time = Stopwatch.StartNew();
            while (await Cluster.GetAsync() is var now && (now["status"]!["operation"] is not null
                || (int)now["status"]!["observedGeneration"]! < (int)now["metadata"]!["generation"]!))
            {
                Assert.InRange(time.Elapsed, TimeSpan.Zero, OneAtATime.ScalesWithin);
                await Task.Delay(100);
            }

            await EventuallyAsync("maxmemory follows", async () =>
                (await Task.WhenAll(connections.Select(one => one.ExecuteAsync(ServerCommands.Info("memory")))))
                    .FirstOrDefault(info => info.MaxMemory != memory * 3L / 4 * Mega)?["maxmemory"]);
            Say($"to {memory}Mi: {time.Elapsed.TotalSeconds:0.0} s");

            var limits = await Kubernetes.KubectlAsync(
                "get", "pods", "-n", Cluster.Namespace, "-l", Cluster.Selector,
                "-o", "jsonpath={..containerStatuses[0].resources.limits.memory}");
            Assert.Equal(Enumerable.Repeat($"{memory}Mi", 6), limits.Trim().Split(' '));
        }

        Assert.Equal(processes, await Cluster.ProcessesAsync());
        (await load.StopAsync()).AssertNothingWasNoticed();
        await Task.WhenAll(connections.Select(one => one.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task A_size_that_no_host_has_costs_one_replica_and_can_be_taken_back()
    {
        await using var client = await StartAsync("no-room", Redis, "256Mi");
        await Cluster.WriteKeysAsync(100);
        var processes = (await Cluster.ProcessesAsync()).Split(' ');

        await Cluster.ChangeAsync("\"resources\": {\"limits\": {\"memory\": \"256Ti\"}}");
        await EventuallyAsync("a new pod finds no host", async () =>
            string.Join('\n', (await Cluster.ConditionsAsync()).Values) is var all
            && all.Contains("Insufficient memory") ? null : all);
        Assert.Contains(await Cluster.EventsAsync(), line => line.Contains("cannot be resized in place: Infeasible"));
        Assert.All(await ReadMastersAsync(), info => Assert.Equal(192 * Mega, info.MaxMemory));
        await Cluster.ChangeAsync("\"resources\": {\"limits\": {\"memory\": \"256Mi\"}}");

        await Cluster.WaitUntilShapedAsync(3, 1, OneAtATime.ScalesWithin);
        Assert.Single((await Cluster.ProcessesAsync()).Split(' ').Except(processes));
        Assert.Equal(100, await Cluster.CountKeysAsync());
    }

    [Fact]
    public async Task Volumes_grow_by_themselves_up_to_their_limit()
    {
        await using var client = await StartAsync(
            "volumes", Redis, "128Mi", "storage: {size: 64Mi, maxSize: 80Mi, storageClassName: sized}");
        var processes = await Cluster.ProcessesAsync();

        await Kubernetes.KubectlAsync(
            "exec", "orders-1-0", "-n", Cluster.Namespace, "--", "fallocate", "-l", "54M", "/data/ballast");

        await Eventually.SeenAsync("all volumes have grown", OneAtATime.ScalesWithin, async () =>
            (await Kubernetes.KubectlAsync("get", "pvc", "-n", Cluster.Namespace, "-o=jsonpath={..capacity.storage}"))
                .Trim().Split(' ').FirstOrDefault(size => size != "80Mi"));
        Assert.Equal(processes, await Cluster.ProcessesAsync());
        Assert.Equal(1, (int)(await Cluster.GetAsync())["metadata"]!["generation"]!);
    }

    [Theory]
    [InlineData("many-redis", Redis, Traits = ["Suite", "Matrix"])]
    [InlineData("many-valkey", Valkey)]
    [Trait("Needs", "Processors")]
    public async Task Two_million_keys_go_from_three_shards_to_five(string name, string image)
    {
        const int Keys = 2_000_000;
        await using var client = await StartAsync(name, image, "1Gi");
        await SendAsync(client, Enumerable.Range(0, Keys).Select(key => new RedisCommand("SET", key, Value[..100])));
        var (time, longest) = (Stopwatch.StartNew(), TimeSpan.Zero);

        await Cluster.ChangeAsync("\"shards\": 5");
        var scaling = Cluster.WaitUntilShapedAsync(5, 1, OneAtATime.ScalesWithin);
        for (var key = 0; !scaling.IsCompleted; key++, await Task.Delay(2))
        {
            var write = Stopwatch.StartNew();
            await SendAsync(client, [new("SET", key, key)]);
            longest = write.Elapsed > longest ? write.Elapsed : longest;
        }

        await scaling;
        Say($"{image}: {time.Elapsed.TotalSeconds:0.0} s, the longest write {longest.TotalSeconds:0.00} s");
        Assert.Equal(Keys, await Cluster.CountKeysAsync());
    }
}
