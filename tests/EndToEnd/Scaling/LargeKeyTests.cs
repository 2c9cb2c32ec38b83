using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>A shard is removed that has one key of half its maxmemory. MIGRATE would get its servers killed.</summary>
public sealed class LargeKeyTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>Its slot belongs to the last shard.</summary>
    const string Key = "{a}large";

    const int Thousands = 90;

    static readonly RedisConnectionOptions Patient = new() { CommandTimeout = TimeSpan.FromSeconds(30) };

    [Theory]
    [InlineData("redis:7.0", "hash", false, true, Traits = ["Suite", "Cluster"])]
    [InlineData("redis:7.0", "string", true, true)]
    [InlineData("redis:8.8", "string", false, true)]
    [InlineData("redis:8.8", "hash", true, false)]
    [InlineData("valkey/valkey:9.1", "hash", false, false)]
    public async Task The_key_moves_by_a_method_that_fits_or_with_the_limit_that_the_refusal_names(
        string image, string type, bool hasVolumes, bool isRefused)
    {
        var cluster = (await CreateNamespaceAsync("large")).Cluster("orders") with { IsSecured = false, Image = image };
        var storage = hasVolumes ? "storage: {size: 2Gi}" : "";
        await cluster.ApplyAsync(2, 1, "resources: {limits: {memory: 256Mi}}", storage);
        await cluster.WaitUntilReadyAsync();
        await FillAsync(cluster, type);
        await cluster.WaitUntilReadyAsync();
        var processes = await cluster.ProcessesAsync();

        var plan = await Kubernetes.SlotwiseAsync("plan", "orders", "-n", cluster.Namespace, "--shards", "1");
        await cluster.ChangeAsync("\"shards\": 1");

        Assert.True(plan.Output.Contains($"(namely \"{Key}\")", StringComparison.Ordinal) == isRefused, $"{plan}");
        if (isRefused)
        {
            await cluster.WaitForConditionAsync("Stalled", "KeyTooLarge", Key);
            await using var source = await ConnectAsync(cluster, shard: 1);
            Assert.Equal(8192, (await source.ExecuteAsync(ClusterCommands.Nodes)).Myself!.Slots.Count);
            Assert.Equal(processes, await cluster.ProcessesAsync());

            var refusal = (await cluster.ConditionsAsync())["Stalled"].Message;
            var limit = Regex.Match(refusal, @"memory to (\d+Mi)").Groups[1].Value;
            await cluster.ChangeAsync($$$""" "resources": {"limits": {"memory": "{{{limit}}}"}} """);
        }

        await cluster.WaitUntilShapedAsync(1, 1, OneAtATime.ScalesWithin);
        await using var owner = await ConnectAsync(cluster, shard: 0);
        var length = await owner.ExecuteAsync(new RedisCommand(type == "hash" ? "HLEN" : "STRLEN", Key));
        Assert.Equal(RespValue.Integer(Thousands * (type == "hash" ? 1000L : 1_000_000)), length);
        Assert.DoesNotContain(await cluster.EventsAsync(), one => Regex.IsMatch(one, "OOMKilled|MoveInterrupted|Lost"));
    }

    /// <summary>A string gets its full length first, as appending would reallocate it.</summary>
    static async Task FillAsync(TestCluster cluster, string type)
    {
        await using var master = await ConnectAsync(cluster, shard: 1);
        var script = type == "hash"
            ? "for i = ARGV[1] * 1000, ARGV[1] * 1000 + 999 do redis.call('HSET', KEYS[1], i, ARGV[2]) end"
            : "redis.call('SETRANGE', KEYS[1], ARGV[1] * 1000000, ARGV[2])";
        for (var part = Thousands - 1; part >= 0; part--)
        {
            var value = RandomNumberGenerator.GetBytes(type == "hash" ? 1000 : 1_000_000);
            var replies = await master.ExecuteAsync([new("EVAL", script, 1, Key, part, value), new("WAIT", 1, 10_000)]);
            replies[0].ThrowIfError();
        }
    }

    static async Task<RedisConnection> ConnectAsync(TestCluster cluster, int shard)
    {
        var pod = (await cluster.GetAsync())["status"]!["shards"]![shard]!["master"];
        return await RedisConnection.ConnectAsync(
            new RedisEndpoint($"{pod}.orders-nodes.{cluster.Namespace}.svc", cluster.Port), null, Patient);
    }
}
