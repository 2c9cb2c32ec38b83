using Slotwise.EndToEnd.Busy;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Memory;

/// <summary>Law 22 without a fork: memory that maxmemory does not count kills no server.</summary>
public sealed class FragmentationTests(KubernetesFixture kubernetes) : MemoryTest(kubernetes)
{
    const string Cache = "allkeys-lru";
    const string NoEviction = "noeviction";

    /// <summary>Long enough for a third replacement of a server that cannot defragment.</summary>
    static readonly TimeSpan RecoversWithin = TimeSpan.FromMinutes(13);

    public static MatrixTheoryData<string, string> Changes => new([Redis8, Valkey, Redis7], [Cache, NoEviction]);

    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task A_cache_whose_values_grow_defragments_and_keeps_its_pods()
    {
        var shard = await CreateAsync(Redis8, mebibytes: 256);
        var pods = await shard.UidsAsync();

        await ChangeSizesAsync(shard, Cache, (1000, 1200), megabytesPerSecond: 5, seconds: 20);

        Assert.Equal(pods, await shard.UidsAsync());
        Assert.True((await shard.AskMasterAsync()).Number("active_defrag_hits") > 0, "it has not defragmented");
    }

    [Theory(Explicit = true)]
    [MemberData(nameof(Changes))]
    public async Task A_slow_change_of_value_sizes_kills_no_server_and_capacity_returns(string image, string policy) =>
        await ChangeSizesAsync(await CreateAsync(image, 512, policy), policy, (1000, 1200), 5, seconds: 60);

    [Theory(Explicit = true)]
    [MemberData(nameof(Changes))]
    public async Task Neither_does_that_change_at_full_speed(string image, string policy) =>
        await ChangeSizesAsync(await CreateAsync(image, 512, policy), policy, (1000, 1200), null, seconds: 20);

    [Theory(Explicit = true)]
    [InlineData(Redis8, 256, 10_000, 100_000)]
    [InlineData(Redis8, 512, 100, 4000)]
    [InlineData(Redis7, 512, 100, 4000)]
    [InlineData(Valkey, 512, 4000, 300)]
    public async Task Neither_does_a_drastic_change_at_full_speed(string image, int mebibytes, int before, int after) =>
        await ChangeSizesAsync(await CreateAsync(image, mebibytes), Cache, (before, after), null, seconds: 20);

    [Fact]
    [Trait("Suite", "Cluster")]
    public Task A_server_that_cannot_defragment_is_reported_and_replaced_by_a_compact_copy() =>
        AssertCompactedAsync(Redis7);

    [Fact]
    public Task So_is_a_server_that_defragmentation_could_crash() => AssertCompactedAsync(Valkey);

    async Task AssertCompactedAsync(string image)
    {
        var shard = await CreateAsync(image, mebibytes: 256);
        var writer = new ResizingWriter(shard.MasterAddressAsync, expires: false);
        await writer.FillAsync(1000);
        var pods = await shard.UidsAsync();

        await WhileWritingAsync(shard, writer, 1200, 5, () => AwaitEventAsync(shard, "Fragmented"));

        // A short peak lowers maxmemory too, but is no reason to replace a server.
        await EventuallyAsync("maxmemory stays low without writes", async () =>
        {
            await WhileWritingAsync(shard, writer, 1200, 5, () => AwaitLowMaxMemoryAsync(shard, 176 << 20));
            await Task.Delay(TimeSpan.FromSeconds(5));
            return (await shard.AskMasterAsync()).MaxMemory is var bytes && bytes < 184 << 20 ? null : $"{bytes}";
        });
        var doctor = await Kubernetes.SlotwiseAsync("doctor", "cache", "-n", shard.Cluster.Namespace);
        var keys = await shard.Cluster.CountKeysAsync();
        Assert.Equal(0, (await shard.AskMasterAsync()).Number("active_defrag_hits"));
        await shard.AssertNoKillAsync(shard.WaitUntilReplacedAsync(pods));

        var master = await shard.AskMasterAsync();
        Assert.Matches(@"fragmentation\s+takes", doctor.Output);
        Assert.Equal(192 << 20, master.MaxMemory);
        Assert.InRange(master.ResidentMemory, 0, master.UsedMemory + (24 << 20));
        Assert.InRange(master.KeyCount, keys * 0.9, keys);
    }

    [Theory(Explicit = true)]
    [InlineData(Redis7, "")]
    [InlineData(Redis8, ", activedefrag: 'no'")]
    [InlineData(Valkey, "")]
    public async Task A_backup_and_a_restart_of_a_fragmented_server_complete(string image, string config)
    {
        var shard = await CreateAsync(image, 512, Cache, config, ToClaim, "update: {paused: true}");
        await CreateClaimAsync(shard.Cluster);
        var writer = new ResizingWriter(shard.MasterAddressAsync, expires: false);
        await writer.FillAsync(1000);

        await WhileWritingAsync(shard, writer, 1200, 10, async () =>
        {
            await AwaitLowMaxMemoryAsync(shard, 320 << 20);
            await BackUpAsync(shard.Cluster, "fragmented");
            var master = await shard.AskMasterAsync();
            Assert.Equal(0, master.Number("active_defrag_hits"));
            Assert.True(master.Number("allocator_frag_bytes") > 64 << 20, "it is not fragmented");
            var restarting = shard.RestartAsync();
            await shard.Cluster.ChangeAsync("\"update\": {\"paused\": false}");
            await restarting;
        });
    }

    [Theory]
    [InlineData(Redis7)]
    [InlineData(Redis8)]
    public async Task Scripts_that_an_application_generates_are_flushed_before_they_kill_the_server(string image)
    {
        var shard = await CreateAsync(image, mebibytes: 256);
        await new ResizingWriter(shard.MasterAddressAsync, expires: false).FillAsync(1000);
        using var client = new RawClient(await shard.MasterAddressAsync());

        // Together they would take more than the whole limit.
        await shard.AssertNoKillAsync(Task.Run(() =>
        {
            foreach (var number in Enumerable.Range(0, 15_000))
            {
                client.Ask("SCRIPT", "LOAD", $"return '{number}{new string('x', 10_000)}'");
                Thread.Sleep(1);
            }
        }));

        await AwaitEventAsync(shard, "ScriptsFlushed");
        Assert.Equal("+OK", client.Ask("SET", "still", "writable"));
    }

    [Theory]
    [Trait("Needs", "Processors")]
    [InlineData(Redis7)]
    [InlineData(Redis8)]
    [InlineData(Valkey)]
    public async Task A_full_cache_whose_values_keep_their_size_is_left_alone(string image)
    {
        var shard = await CreateAsync(image, mebibytes: 512);
        var writer = new ResizingWriter(shard.MasterAddressAsync, expires: false);
        await writer.FillAsync(1000);

        await WhileWritingAsync(shard, writer, 1000, megabytesPerSecond: null, () => Task.Delay(15_000));

        Assert.DoesNotContain("MemoryGrowing", shard.Slowed);
        Assert.False(await HasEventAsync(shard, "Fragmented") || await HasEventAsync(shard, "MaxMemoryLowered"));
        Assert.Equal(384 << 20, (await shard.AskMasterAsync()).MaxMemory);
    }

    [Theory]
    [InlineData(128, 75)]
    [InlineData(512, 90)]
    public async Task A_cache_with_little_headroom_fills_and_keeps_its_keys(int mebibytes, int percent)
    {
        var shard = await CreateAsync(Redis8, mebibytes, more: $"maxMemoryPercent: {percent}");
        var maxMemory = (await shard.AskMasterAsync()).MaxMemory;
        var writer = new ResizingWriter(shard.MasterAddressAsync, expires: false);
        await shard.AssertNoKillAsync(writer.FillAsync(1000));

        await WhileWritingAsync(shard, writer, 1000, 10, async () =>
        {
            foreach (var _ in Enumerable.Range(0, 20))
            {
                await Task.Delay(500);
                Assert.InRange((await shard.AskMasterAsync()).UsedMemory, maxMemory * 0.85, maxMemory * 1.1);
            }
        });
    }

    /// <summary>Fills the shard, writes the new size, and goes on at 10 MB/s until the shard is full again.</summary>
    static async Task ChangeSizesAsync(
        FullShard shard, string policy, (int Before, int After) bytes, int? megabytesPerSecond, int seconds)
    {
        var maxMemory = (await shard.AskMasterAsync()).MaxMemory;
        var writer = new ResizingWriter(shard.MasterAddressAsync, expires: policy == NoEviction)
        {
            // Without eviction, new keys fit only as fast as old ones expire.
            ExpiryLasts = megabytesPerSecond is null ? 1 : 60,
        };
        await writer.FillAsync(bytes.Before);
        var (peak, least, clock) = (0L, maxMemory, System.Diagnostics.Stopwatch.StartNew());

        await WhileWritingAsync(shard, writer, bytes.After, megabytesPerSecond, async () =>
        {
            // The first old keys expire after 20 s, and only then can new ones be written.
            var until = TimeSpan.FromSeconds(seconds + (policy == NoEviction ? 20 : 0));
            for (; clock.Elapsed < until; await Task.Delay(300))
            {
                await IsFullAsync();
            }
        });
        var (rate, changed) = (writer.Written / 1e6 / clock.Elapsed.TotalSeconds, clock.Elapsed);
        await WhileWritingAsync(shard, writer, bytes.After, 10, () => Eventually.SeenAsync(
            "the shard has its capacity", RecoversWithin, async () => await IsFullAsync() ? null : "it has less"));

        Print($"{shard.Cluster.Image}, {policy}, {bytes}: {rate:0} MB/s; peak {peak >> 20} MiB; least maxmemory "
            + $"{least >> 20} MiB; longest wait {writer.LongestWait.TotalSeconds:0.00} s; full again "
            + $"{(clock.Elapsed - changed).TotalSeconds:0} s later; {string.Join(' ', shard.Slowed)}");
        Assert.True(policy == NoEviction || writer.Refused == 0, "the cache has refused writes");

        async Task<bool> IsFullAsync()
        {
            var address = await shard.MasterAddressAsync();
            var isFull = false;
            await Workloads.TryAsync(() =>
            {
                var info = Workloads.Info(address);
                (peak, least) = (Math.Max(peak, info.ResidentMemory), Math.Min(least, info.MaxMemory));
                isFull = info.IsMaster && info.MaxMemory == maxMemory && info.UsedMemory > maxMemory * 0.97;
            });
            return isFull;
        }
    }

    static async Task WhileWritingAsync(
        FullShard shard, ResizingWriter writer, int valueBytes, int? megabytesPerSecond, Func<Task> act)
    {
        using var stop = new CancellationTokenSource();
        var writing = writer.WriteAsync(valueBytes, megabytesPerSecond, stop.Token);
        try
        {
            await shard.AssertNoKillAsync(act());
        }
        finally
        {
            await stop.CancelAsync();
            await writing;
        }
    }

    static Task AwaitLowMaxMemoryAsync(FullShard shard, long bytes) => EventuallyAsync(
        $"maxmemory is below {bytes}",
        async () => (await shard.AskMasterAsync()).MaxMemory is var present && present < bytes ? null : $"{present}");
}
