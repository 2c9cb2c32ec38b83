using Slotwise.Data.Following.Translating;
using Slotwise.Data.Sources;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.Following;

/// <summary>What cannot be undone is checked first (law 17).</summary>
public sealed class PreflightTests
{
    [Theory]
    [InlineData("redis 6.2")]
    [InlineData("valkey 9")]
    public async Task Writes_across_slots_keep_the_source_open_until_each_kind_is_accepted(string server)
    {
        await using var source = await LocalCluster.StartSingleAsync(server);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await standby.Start().CatchUpAsync();
        await source.RunAsync("EVAL", "redis.call('incr', 'bull:q:id') redis.call('lpush', 'bull:q:wait', 1)", 0);

        standby.Orders = new() { Promotes = true, ClosesSource = true };
        var first = await standby.AwaitAsync(Failure.SourceNotClosed);
        var id = Assert.Single(first.Hazards!).IdIn(first.Run);
        Assert.Matches($"INCR with LPUSH.*across slots.*--accept {id}", first.Problem);

        await standby.KillAsync();
        await LocalCluster.UntilAsync(async () =>
            !(await source.Masters.First().ExecuteAsync(new RedisCommand("MSET", "a", 1, "b", 2))).IsError);
        await standby.Start().CatchUpAsync();
        standby.Orders = standby.Orders with { Accepted = id };
        var second = await standby.AwaitAsync(report => report.Problem?.Contains(id) == false);
        Assert.Contains("MSET", second.Problem);
        await source.RunAsync("SET", "still", "open");

        await standby.PromoteAsync(accepted: string.Join(',', second.Hazards!.Select(one => one.IdIn(first.Run))));
        Assert.Equal("open", await standby.GetAsync("still"));
        Assert.False(first.Hazards![0].IsAccepted("a later run", id));
    }

    [Theory]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8")]
    public async Task Expiry_eviction_and_hash_tags_are_no_finding_and_what_stays_behind_is_told(string server)
    {
        await using var source = await LocalCluster.StartSingleAsync(
            server, 0, "--maxmemory", "8mb", "--maxmemory-policy", "allkeys-lru", "--notify-keyspace-events", "Ex");
        await source.RunAsync("ACL", "SETUSER", "billing");
        await source.RunAsync("DEBUG", "SET-ACTIVE-EXPIRE", 0);
        await source.RunAsync("MGET", "a", "b");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await standby.Start().CatchUpAsync();

        await source.RunAsync("SET", "a", 1, "PX", 1);
        await source.RunAsync("SET", "b", 1, "PX", 1);
        await source.RunAsync("DEBUG", "SLEEP", "0.01");
        await source.RunAsync("MGET", "a", "b");
        foreach (var number in Enumerable.Range(0, 100))
        {
            await source.RunAsync(
                "EVAL", "redis.call('setrange', KEYS[1], 1e5, 1) redis.call('incr', KEYS[1] .. 1)", 1, $"{{{number}}}");
        }

        var report = await standby.PromoteAsync();
        Assert.NotEqual(0, (await source.InfoAsync(0)).EvictedKeys);
        Assert.Null(report.Hazards);
        var expected = new SourceTraits
        {
            EvictionPolicy = "allkeys-lru",
            KeyspaceEvents = "xE",
            Users = ["billing"],
            SearchIndexes = 0,
            UnseenCommands = ["EVAL", "MGET", "any MULTI"],
        };
        Assert.Equivalent(expected, report.Traits, strict: true);
    }

    [Fact]
    public async Task An_accepted_writer_is_on_record_and_later_writes_are_reported()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await source.RunAsync("ACL", "SETUSER", "default", "-psync", "-config");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));
        var run = (await standby.Start().CatchUpAsync()).Run;
        Assert.True((await standby.CheckSourceAsync()).HasWriters);

        var promoted = await standby.PromoteAsync(closesSource: false, Hazard.Writers.IdIn(run));

        Assert.Equal(SourceWrites.Seen, promoted.LastWrites);
        standby.Orders = new() { IsPromoted = true, WatchesSource = true };
        Assert.Contains(
            "new writes",
            (await standby.AwaitAsync(report => report.WritableSourceWarning is not null)).WritableSourceWarning);
    }

    [Theory]
    [InlineData("redis 8.8", true)]
    [InlineData("valkey 9", false)]
    public async Task Neither_a_save_nor_expiry_hides_a_write_or_looks_like_one(string server, bool saves)
    {
        await using var source = await LocalCluster.StartSingleAsync(server);
        using var finder = new SourceFinder(() => new(source.Endpoint), SystemPlatform.Instance, default);
        var counters = new WriteCounters(SystemPlatform.Instance, default);
        await source.RunAsync("DEBUG", "SET-ACTIVE-EXPIRE", 0);
        foreach (var expected in new[] { SourceWrites.None, SourceWrites.Seen })
        {
            await source.RunAsync("HSETEX", "hash", "PX", 100, "FIELDS", 2, "a", 1, "b", 2);
            await Task.Run(() => counters.Poll(finder.Find()));

            await source.RunAsync("DEBUG", "SET-ACTIVE-EXPIRE", 1);
            await LocalCluster.UntilAsync(async () => await source.CountAsync() == 0);
            await source.RunAsync(expected == SourceWrites.Seen ? "INCR" : "GET", "counter");
            await source.RunOnAsync(0, saves ? "SAVE" : "PING");

            Assert.Equal(expected, await Task.Run(() => counters.Poll(finder.Find())));
        }
    }

    [Fact]
    public async Task A_changed_vector_that_no_stream_shows_is_a_finding()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 8.8");
        await using var standby = await Standby.MakeAsync(source.Endpoint, "redis 8.8", shards: 1);
        Assert.Null((await standby.Start().CatchUpAsync()).Hazards);
        await source.RunAsync("VADD", "v", "VALUES", 1, 1, "a", "NOQUANT");
        await source.RunAsync("VADD", "v", "VALUES", 1, 2, "a", "NOQUANT");

        standby.Orders = new() { Promotes = true, ClosesSource = true };

        var report = await standby.AwaitAsync(Failure.SourceNotClosed);
        Assert.Contains(Hazard.VectorChanges.IdIn(report.Run), report.Problem);
        Assert.Contains(Hazard.VectorChanges.Text, (await standby.CheckSourceAsync()).Warnings);
        await standby.PromoteAsync(accepted: Hazard.VectorChanges.IdIn(report.Run));
        Assert.Equal("1", (await standby.Cluster.RunAsync("VEMB", "v", "a")).Items[0].AsText());
    }

    [Fact]
    public void What_a_follower_of_f3a98a99_has_warned_of_stays_a_finding()
    {
        var report = new FollowReport("run") { Warnings = ["clients send MSET across slots, which a cluster refuses"] };

        var open = CrossSlotDetector.Inherit(report).UnacceptedHazards(accepted: null, closesSource: true);

        Assert.Equal("across-slots-mset", Assert.Single(open).Kind);
    }

    [Fact]
    public async Task An_order_that_is_taken_back_in_the_middle_leaves_the_source_open()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var link = new SlowLink(source.Endpoint);
        await using var standby = await Standby.MakeAsync(link.Endpoint, shards: 1);
        await standby.Start().CatchUpAsync();
        link.Delay = TimeSpan.FromMilliseconds(300);

        standby.Orders = new() { Promotes = true, ClosesSource = true, Generation = 1 };
        await standby.AwaitAsync(report => report.Phase == FollowPhase.Closing);
        standby.Orders = new() { Generation = 2 };

        await standby.AwaitAsync(report => report is { Generation: 2, Phase: FollowPhase.Streaming });
        await source.RunAsync("SET", "a", 1);
    }
}
