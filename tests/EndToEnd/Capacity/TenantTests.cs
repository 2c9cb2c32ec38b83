using System.Diagnostics;
using System.Text.RegularExpressions;
using Slotwise.Applications;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;
using Slotwise.EndToEnd.Scaling;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Capacity;

public sealed class TenantTests(KubernetesFixture kubernetes) : CapacityTest(kubernetes)
{
    static readonly string[] Measuring =
        ["cluster|countkeysinslot", "cluster|getkeysinslot", "cluster|slot-stats", "memory|usage"];

    [Theory]
    [InlineData("tenants-redis", Redis)]
    [InlineData("tenants-valkey", Valkey, Traits = ["Suite", "Matrix"])]
    public async Task Sixty_tenants_end_within_a_tenth_of_the_mean(string name, string image)
    {
        await using var client = await StartAsync(name, image, "256Mi");
        var keys = await FillAsync(client);
        await using var load = await FullLoad.StartAsync(Cluster, keys: 2000, rate: 300);
        Assert.Contains("% above the mean", await RunAsync("status"));
        Assert.Contains("set spec.rebalance.by to Memory", await RunAsync("doctor"));

        await Cluster.ChangeAsync("\"rebalance\": {\"by\": \"Memory\"}");

        // Busy servers give coarse samples. The shards may then be even only in passing, until a second round.
        await Eventually.SeenAsync("the shards are even and at rest", 2 * OneAtATime.ScalesWithin, async () =>
            await FindMemorySkewAsync() ?? (await Cluster.GetAsync())["status"]!["operation"]?.ToJsonString()
                ?? await FindMemorySkewAsync());
        await Cluster.WaitUntilReadyAsync();
        Assert.DoesNotContain("the mean", await RunAsync("status"));
        (await load.StopAsync()).AssertNothingWasNoticedByWhoFollows();
        Assert.Equal(keys, await Cluster.CountKeysAsync());
    }

    [Fact]
    public async Task They_fit_into_two_shards_with_equal_numbers_of_slots()
    {
        await using var client = await StartAsync("tenants-fewer", Redis, "256Mi");
        var keys = await FillAsync(client);
        Assert.DoesNotContain("InsufficientMemory", await RunAsync("plan", "--shards", "2"));

        await Cluster.ChangeAsync("\"shards\": 2");

        await Cluster.WaitUntilShapedAsync(2, 1, OneAtATime.ScalesWithin);
        Assert.Contains(await Cluster.EventsAsync(), line => line.Contains("with 8192 slots each"));
        Assert.Equal(keys, await Cluster.CountKeysAsync());
    }

    /// <summary>A command searches for three seconds, which suffice only on servers that get the processors.</summary>
    [Fact]
    [Trait("Needs", "Processors")]
    public async Task A_large_key_is_found_in_a_shard_of_ten_times_its_size()
    {
        await using var client = await StartAsync("large-key", Redis, "1Gi");
        await SendAsync(client, [new("SETRANGE", $"{SlotTags.Of(16000)}large", 27 * Mega, "x")]);
        await SendAsync(
            client,
            from key in Enumerable.Range(0, 100_000)
            select new RedisCommand("SET", $"{SlotTags.Of(11000 + (key % 5384))}{key}", Value));

        Assert.Contains("slot 16000 has a key of", await RunAsync("plan", "--shards", "2"));
        var findings = await RunAsync("doctor");
        Assert.Single(Regex.Matches(findings, "slot 16000 has a key of|large string .* in slot 16000"));
    }

    /// <summary>The operator pauses for 100 times as long as a measurement took, so a busy host delays it.</summary>
    [Theory]
    [Trait("Needs", "Processors")]
    [InlineData("busy-valkey", Valkey)]
    [InlineData("busy-redis", "redis:8.8", Traits = ["Suite", "Matrix"])]
    public async Task Busy_tenants_are_spread_and_measuring_them_is_cheap(string name, string image)
    {
        await using var client = await StartAsync(name, image, "256Mi", "rebalance: {by: Load}");
        await SendAsync(client, Enumerable.Range(0, 100_000).Select(key => new RedisCommand("SET", key, key)));
        var busy = SlotSet.FromRange(100, 159);
        const string Script = "#!lua\nfor i = 1, 50000 do end return redis.call('incr', KEYS[1])";
        const string Uncounted = "for i = 1, 8000000 do end return redis.call('incr', KEYS[1])";
        var time = Stopwatch.StartNew();

        while (await CountOwnersAsync() < 3)
        {
            Assert.InRange(time.Elapsed, TimeSpan.Zero, 2 * OneAtATime.ScalesWithin);
            await SendAsync(client, busy.Select(slot => new RedisCommand("EVAL", Script, 1, SlotTags.Of(slot))));
            await SendAsync(client, [new("EVAL", Uncounted, 1, "uncounted")]);
            await Task.Delay(300);
        }

        await Cluster.WaitForConditionAsync("SpecWarning", "LoadUnknown", "#!lua");
        var spent = (await ReadMastersAsync()).Max(info =>
            Measuring.Sum(command => long.Parse(info[$"cmdstat_{command}"]?.Split('=', ',')[3] ?? "0", null)));
        Say($"spread after {time.Elapsed}; measuring took {spent / time.Elapsed.TotalMicroseconds:P3} of a core");
        Assert.InRange(spent, 1, time.Elapsed.TotalMicroseconds / 100);

        async Task<int> CountOwnersAsync() => (await Cluster.GetAsync())["status"]!["shards"]!.AsArray()
            .Count(shard => SlotSet.Parse($"{shard!["slots"]}").Intersect(busy).Count >= 12);
    }

    async Task<string?> FindMemorySkewAsync() =>
        FindSkew((await ReadMastersAsync()).ConvertAll(info => (double)info.UsedMemory));

    static string? FindSkew(List<double> shards) =>
        shards.TrueForAll(one => Math.Abs((one / shards.Average()) - 1) <= 0.1) ? null : string.Join(", ", shards);

    /// <summary>With their backlogs, the servers then use about 145, 82 and 81 MiB.</summary>
    async Task<int> FillAsync(ApplicationClient client)
    {
        await SendAsync(
            client,
            from shard in Enumerable.Range(0, 3)
            from tenant in Enumerable.Range(1, 20)
            let tag = SlotTags.Of((shard * 5462) + (tenant * 7 % 20 * 270))
            from key in Enumerable.Range(0, (shard == 0 ? 134 : 72) * 256 * tenant / 210)
            select new RedisCommand("SET", $"{tag}{key}", Value));
        return await Cluster.CountKeysAsync();
    }
}
