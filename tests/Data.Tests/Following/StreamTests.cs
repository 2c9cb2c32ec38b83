using Slotwise.Redis;

namespace Slotwise.Data.Tests.Following;

/// <summary>Whatever a source's clients do arrives rightly, or stops the follower with its name.</summary>
public sealed class StreamTests
{
    [Fact]
    public async Task A_Valkey_master_whose_replica_is_down_moves_slots_beside_the_follower()
    {
        await using var source = await LocalCluster.StartAsync("valkey 9", shards: 1, replicas: 1);
        await Assert.ThrowsAsync<RedisConnectionException>(() => source.RunOnAsync(1, "SHUTDOWN", "NOSAVE"));
        await using var standby = await Standby.MakeAsync(source.Endpoint, "valkey 9", shards: 1);
        await standby.Start().CatchUpAsync();
        await source.RunOnAsync(0, "SET", "a", 1);
        await standby.CatchUpAsync();

        await source.RunOnAsync(0, "CLUSTER", "SETSLOT", 0, "STABLE");

        await source.RunOnAsync(0, "HSETEX", "b", "EX", 600, "FIELDS", 1, "field", 1);
        Assert.Equal(0, (await standby.AssertEqualsAsync(source)).Recopies);
    }

    [Theory]
    [InlineData("redis 6.2", 0, "valkey 9", false)]
    [InlineData("redis 7.0", 2, "redis 8.8", false)]
    [InlineData("redis 8.8", 3, "valkey 9", true)]
    [InlineData("valkey 9", 0, "redis 8.0", true, Explicit = true)]
    [InlineData("valkey 8.1", 1, "redis 7.0", false, Explicit = true)]
    public async Task Every_type_arrives_by_the_copy_and_by_the_stream(string from, int shards, string to, bool hasTtls)
    {
        await using var source = await (shards == 0
            ? LocalCluster.StartSingleAsync(from)
            : LocalCluster.StartAsync(from, shards));
        await using var standby = await Standby.MakeAsync(source.Endpoint, to);
        await Contents.FillAsync(source, seed: 1, hasTtls);
        await standby.Start().CatchUpAsync();

        await Contents.FillAsync(source, seed: 2, hasTtls);

        // Redis 6 cannot tell an expiry, and has no functions.
        var report = await (from == "redis 6.2" ? standby.CatchUpAsync() : standby.AssertEqualsAsync(source));
        var result = await standby.CompareAsync();
        Assert.Empty(result.Differences);
        Assert.Equal((180, 0, FollowPhase.Streaming), (result.Keys, report.Recopies, report.Phase));
        foreach (var master in from == "redis 6.2" ? [] : standby.Cluster.Masters)
        {
            Assert.Equal("42", (await master.ExecuteAsync(new RedisCommand("FCALL", "answer", 0))).AsText());
        }
    }

    [Theory]
    [InlineData("redis 7.0", "valkey 9", 1)]
    [InlineData("redis 8.8", "valkey 9", 2)]
    [InlineData("valkey 9", "redis 8.8", 3)]
    public async Task Random_commands_within_and_across_slots_arrive_through_kills(string from, string to, int seed)
    {
        // A capital letter alone stands for one of a few keys of a type, and N for a number.
        var forms = (
            "INCR S|APPEND S N|SET S N|SET S N NX|SET S N PX N|SET S N KEEPTTL|MSET S N S N|GETDEL S|DEL S L H|"
            + "RENAME S S|COPY S S REPLACE|PEXPIRE S N|PERSIST S|BITOP OR S S S|RPUSH L N N|LPOP L|"
            + "LMOVE L L LEFT RIGHT|PEXPIRE L N|SORT L STORE L|SADD T N N|SPOP T|SMOVE T T N|SUNIONSTORE T T T|"
            + "ZADD Z N N|ZINCRBY Z 1 N|ZUNIONSTORE Z 2 Z Z AGGREGATE MAX|ZPOPMIN Z|HINCRBY H a 1|"
            + "HINCRBYFLOAT H b 0.5|HSET H a N b N|HDEL H b|HPEXPIRE H N FIELDS 1 a|HPEXPIRE H N FIELDS 2 a b|"
            + "HPERSIST H FIELDS 1 a|RENAME H H|PEXPIRE H N|PFADD P N|PFMERGE P P|XADD X MAXLEN ~ 5 * a N|"
            + "EVAL redis.call('incr',KEYS[1]);redis.call('incr',KEYS[2]) 2 S S")
            .Split('|');
        var random = new Random(seed);
        await using var source = await LocalCluster.StartSingleAsync(from, 0, "--repl-backlog-size", "64mb");
        await using var standby = await Standby.MakeAsync(source.Endpoint, to);
        await standby.Start().CatchUpAsync();
        for (var round = 0; round < 3; round++)
        {
            for (var step = 0; step < 100; step++, await Task.Delay(3))
            {
                await source.Masters.First().ExecuteAsync([.. random.GetItems(forms, 40).Select(Fill)]);
                await (step == 60 ? standby.KillAsync() : Task.CompletedTask);
            }

            // Long enough for all TTLs. The first reading makes the source delete what has expired.
            await Task.Delay(400);
            await Contents.DescribeAsync(source.Masters);
            var report = await standby.Start().AssertEqualsAsync(source);
            Assert.Equal(0, report.Recopies);
            Assert.Contains(report.Hazards!, hazard => hazard.Text.Contains("across slots", StringComparison.Ordinal));
        }

        RedisCommand Fill(string form) => new([.. form.Split(' ').Select(word => word switch
        {
            "N" => $"{random.Next(1, 200)}",
            [>= 'A' and <= 'Z'] => $"{{{(random.Next(8) == 0 ? "b" : "a")}}}{word}{random.Next(40)}",
            _ => word,
        })]);
    }

    [Fact]
    public async Task Keys_and_fields_that_are_renewed_while_the_follower_is_away_do_not_expire()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 8.8");
        await using var standby = await Standby.MakeAsync(source.Endpoint, "redis 8.8");
        await source.RunAsync("SET", "copied", 41, "EX", 8);
        await standby.Start().CatchUpAsync();
        await source.RunAsync("SET", "streamed", 41, "EX", 4);
        await source.RunAsync("HSET", "hash", "short", 41, "long", 1);
        await source.RunAsync("HEXPIRE", "hash", 4, "FIELDS", 1, "short");
        await standby.CatchUpAsync();
        await standby.KillAsync();

        await source.RunAsync("HEXPIRE", "hash", 900, "FIELDS", 1, "short");
        foreach (var key in new[] { "copied", "streamed" })
        {
            await source.RunAsync("INCR", key);
            await source.RunAsync("EXPIRE", key, 900);
        }

        await LocalCluster.UntilAsync(async () =>
            await standby.GetAsync("copied") is null && await standby.GetAsync("streamed") is null);

        Assert.Equal(0, (await standby.Start().AssertEqualsAsync(source)).Recopies);
    }

    [Fact]
    public async Task Large_values_and_long_commands_arrive()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0", 0, "--repl-diskless-sync", "no");
        await using var standby = await Standby.MakeAsync(source.Endpoint);
        await WriteAsync("copied");
        await standby.Start().CatchUpAsync();

        await WriteAsync("streamed");

        Assert.Equal(0, (await standby.AssertEqualsAsync(source)).Recopies);
        await standby.AssertComparesAsync();

        async Task WriteAsync(string name)
        {
            await source.RunAsync("SET", $"{name}:whole", new Random(1).GetHexString(2 << 20), "EX", 900);
            await source.RunAsync("SET", $"{name}:in parts", new Random(1).GetHexString(6 << 20));
            await source.RunAsync("APPEND", $"{name}:in parts", "end");
            await source.RunAsync(["RPUSH", $"{name}:list", .. Enumerable.Range(0, 9000)]);
            await source.RunAsync(["RPUSH", $"{name}:longer", .. Enumerable.Range(0, 300_000)]);
        }
    }

    [Theory]
    [InlineData("redis 7.0", "redis 8.8")]
    [InlineData("redis 8.8", "valkey 9")]
    [InlineData("valkey 9", "redis 7.0")]
    public async Task Queues_are_replayed_without_reading_them_again(string from, string to)
    {
        await using var source = await LocalCluster.StartSingleAsync(from);
        await using var standby = await Standby.MakeAsync(source.Endpoint, to, shards: 1);
        await standby.Start().CatchUpAsync();

        var lines =
            "XADD s MAXLEN ~ 5 LIMIT 100 1-1 LIMIT 1|XADD s * a b|XTRIM s MINID ~ 0 LIMIT 9|XGROUP CREATE s g 0|"
            + "XREADGROUP GROUP g c STREAMS s >|XACK s g 1-1|XAUTOCLAIM s g d 0 0|RPUSH {q}a 1 2|EXPIRE {q}a 900|"
            + "BLMOVE {q}a {q}b LEFT LEFT 0|ZADD z 1 a 2 b|BZPOPMIN z 0|SET l 1 NX EX 900|INCRBYFLOAT l 1.5";
        await source.Masters.First()
            .ExecuteAsync([.. lines.Split('|').Select(line => new RedisCommand([.. line.Split(' ')]))]);

        await standby.AssertEqualsAsync(source);
        Assert.DoesNotContain("cmdstat_dump", $"{await source.RunAsync("INFO", "commandstats")}");
    }

    [Fact]
    public async Task The_flush_of_one_shard_empties_only_its_own_keys()
    {
        await using var source = await LocalCluster.StartAsync("redis 7.0", 3);
        await using var standby = await Standby.MakeAsync(source.Endpoint);
        await source.FillAsync(600);
        await standby.Start().CatchUpAsync();

        await source.RunOnAsync(1, "FLUSHALL");
        await source.FillAsync(30);

        Assert.InRange(await source.CountAsync(), 350, 450);
        Assert.Equal(0, (await standby.AssertEqualsAsync(source)).Recopies);
    }

    [Fact]
    public async Task Another_database_stops_the_follower_until_it_is_empty()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint);
        await source.RunAsync("SET", "both", "zero");
        await standby.Start().CatchUpAsync();

        await source.RunAsync("SELECT", 3);
        await source.RunAsync("MSET", "both", "three", "moved", "three");
        Assert.Contains("database 3", (await standby.AwaitAsync(Failure.UnsupportedData)).Problem);
        await standby.KillAsync();
        await source.RunAsync("MOVE", "moved", 0);
        await source.RunAsync("DEL", "both");

        await standby.Start().CatchUpAsync();
        Assert.Equal(("zero", "three"), (await standby.GetAsync("both"), await standby.GetAsync("moved")));
    }

    [Fact]
    public async Task A_script_in_the_stream_stops_the_follower_until_a_new_copy_is_approved()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 6.2", 0, "--lua-replicate-commands", "no");
        await using var standby = await Standby.MakeAsync(source.Endpoint);
        await standby.Start().CatchUpAsync();

        await source.RunAsync("EVAL", "redis.call('incr', 'unnamed')", 0);

        var report = await standby.AwaitAsync(Failure.UnsupportedData);
        Assert.Contains("ran EVAL", report.Problem);
        standby.Orders = new() { Approval = report.ApprovalToken };
        Assert.Equal((1, "1"), ((await standby.CatchUpAsync()).Recopies, await standby.GetAsync("unnamed")));
    }
}
