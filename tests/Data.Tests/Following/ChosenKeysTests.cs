using System.Text;
using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.Switching;
using Slotwise.Data.Sources;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Data.Tests.Following;

/// <summary>Exactly the chosen keys move, and the source's other applications are left alone.</summary>
public sealed class ChosenKeysTests
{
    [Fact]
    public void Only_a_choice_of_other_keys_has_another_id()
    {
        KeyChoice[] different = [KeyChoice.None, new(1, null), new(0, ["a b"]), new(0, ["a", "b"]), new(1, ["a b"])];

        Assert.Distinct(different.Select(choice => choice.Id));
        Assert.Null(new KeyChoice(0, []).Id);
        Assert.Equal(different[3].Id, new KeyChoice(null, ["b", "a"]).Id);
        Assert.Equal([true, false, false, true, false], different.Select(choice => choice.Includes(0, "b"u8)));
    }

    [Theory]
    [InlineData("redis 7.0", "+psync", 0, 1)]
    [InlineData("valkey 9", "+psync", 1, 2, Explicit = true)]
    [InlineData("redis 8.8", "-psync", 0, 3, Explicit = true)]
    public async Task Commands_across_the_choice_arrive_through_kills(
        string server, string right, int replicas, int seed)
    {
        // A capital letter alone is a key of a type, N a number, and D a database.
        var forms = (
            "SELECT D|SELECT 1|INCR S|MSET S N S N|MSETNX S N S N|DEL S L|RENAME S S|RENAMENX L L|MOVE S D|MOVE L D|"
            + "COPY S S REPLACE|COPY L L DB D REPLACE|RPUSH L N N|LMOVE L L LEFT RIGHT|RPOPLPUSH L L|SORT L STORE L|"
            + "SADD T N N|SMOVE T T N|SUNIONSTORE T T T|BITOP OR S S S|ZADD Z N N|ZUNIONSTORE Z 2 Z Z|"
            + "ZRANGESTORE Z Z 0 1|EXPIRE S 900").Split('|');
        var random = new Random(seed);
        await using var source = await LocalCluster.StartSingleAsync(server, replicas);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.SendAsync($"ACL SETUSER default {right}; SET in:n 7; SELECT 1; MSET in:n 1 out 1");
        Assert.Equal(2, (await standby.Choose(1, "in:*").Start().CatchUpAsync()).ExcludedKeys);
        Assert.EndsWith("1 key moves, and 2 stay behind", (await standby.CheckSourceAsync()).Description);

        // The stream does not repeat its SELECT for a follower that resumes.
        foreach (var database in new[] { 1, 0 })
        {
            await source.SendAsync($"{Draw()}; SELECT {database}; INCR in:n");
            await standby.CatchUpAsync();
            await standby.KillAsync();
            await source.SendAsync($"INCR in:n; {Draw()}; SELECT 2; FLUSHDB; SWAPDB 0 2");
            Assert.Equal(0, (await AssertChosenAsync(standby.Start(), source)).Recopies);
        }

        var compared = await standby.CompareAsync();
        Assert.Empty(compared.Differences);
        Assert.Equal((await source.InfoAsync(0)).KeyCount, compared.Keys + compared.LeftBehind);
        Assert.InRange((await standby.CompareAsync(sample: 5)).Keys, 5, 10);
        foreach (var sweep in new[] { "SWAPDB 2 1", "FLUSHDB" })
        {
            await source.SendAsync($"{sweep}; INCR in:n");
            await AssertChosenAsync(standby, source);
        }

        string Draw() => string.Join(
            "; ", random.GetItems(forms, 800).Select(form => string.Join(' ', form.Split(' ').Select(Fill))));

        string Fill(string word) => word switch
        {
            "N" => $"{random.Next(5)}",
            "D" => $"{random.Next(3)}",
            [>= 'A' and <= 'Z'] => $"{(random.Next(3) == 0 ? "out" : "in")}:{{{random.Next(2)}}}{word}{random.Next(8)}",
            _ => word,
        };
    }

    [Fact(Explicit = true)]
    public async Task A_database_of_a_cluster_arrives_through_a_slot_move()
    {
        await using var source = await LocalCluster.StartAsync("valkey 9", 2, 0, "--cluster-databases", "2");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.SendAsync("SET in:{b} 7; SELECT 1; MSET in:{b} 1 out{b} 1");
        await standby.Choose(1, "in:*").Start().CatchUpAsync();

        var id = await source.Masters.Last().ExecuteAsync(ClusterCommands.MyId);
        await source.RunOnAsync(0, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 3300, 3300, "NODE", id);
        await LocalCluster.UntilAsync(async () => (await source.SendAsync("GET b"))[0].ErrorCode == "MOVED");
        await AssertChosenAsync(standby, source);
        await standby.KillAsync();
        await source.RunOnAsync(1, "INCR", "in:{b}");

        await AssertChosenAsync(standby.Start(), source);
        Assert.Equal("2", await standby.GetAsync("in:{b}"));
    }

    [Fact(Explicit = true)]
    public async Task A_wrong_or_changed_choice_changes_no_key_unasked()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.SendAsync("SET mine 1");
        await standby.Start().CatchUpAsync();
        await source.SendAsync("SELECT 1; MSET in:a 1 out 1; SELECT 5; SETRANGE large 30000000 x; SELECT 0");
        Assert.Contains("spec.follow.database", (await standby.AwaitAsync(Failure.UnsupportedData)).Problem);
        var stopped = SystemPlatform.Instance.Now;
        await source.SendAsync("SET mine 2");
        await LocalCluster.UntilAsync(async () => await standby.GetAsync("mine") == "2");
        Assert.True((await standby.AwaitAsync(report => report.At > stopped.AddSeconds(1))).SyncedAt < stopped);

        await standby.KillAsync();
        var named = await standby.Choose(0).Start().CatchUpAsync();
        Assert.Equal((0, 3, true), (named.Recopies, named.ExcludedKeys, named.IsShared));

        await AssertRefusedAsync("database: 2: the source has no key there: name one that has keys (0, 1, 5)", 2);
        await AssertRefusedAsync("has no such database", 99);
        await AssertRefusedAsync("keys: ni:*: matches no key in database 1", 1, "out", "ni:*");

        // What stays behind needs no room.
        await standby.Cluster.RunAsync("CONFIG", "SET", "maxmemory", "20mb");
        await standby.KillAsync();
        var asked = await standby.Choose(1, "in:*").Start().AwaitAsync(Failure.TargetHasKeys);
        Assert.Equal("2", await standby.GetAsync("mine"));
        standby.Orders = new() { Approval = asked.ApprovalToken };
        await AssertChosenAsync(standby, source);

        async Task AssertRefusedAsync(string words, int database, params string[] patterns)
        {
            await standby.KillAsync();
            await standby.Choose(database, patterns).Start().AwaitAsync(report => $"{report.Problem}".Contains(words));
            await TestStore.FailsAsync(Failure.SourceLacksChoice, words, standby.CheckSourceAsync());
            await TestStore.FailsAsync(Failure.SourceLacksChoice, words, standby.CompareAsync());
            Assert.Equal("2", await standby.GetAsync("mine"));
        }
    }

    [Theory(Explicit = true)]
    [InlineData("+psync", SourceWrites.NoneChosen)]
    [InlineData("-psync", SourceWrites.SameReadings)]
    public async Task A_switchover_waits_only_for_the_writers_of_chosen_keys(string right, SourceWrites claim)
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await using var other = await source.Nodes[0].Server.ConnectAsync();
        await source.SendAsync($"ACL SETUSER default {right}; SELECT 1");
        await using var neighbour = new CountingWriter(command => other.ExecuteAsync(command));
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));
        await neighbour.AwaitRoundsAsync(1);

        standby.Choose(1).Start().Orders = new() { Promotes = true, ClosesSource = true };
        Assert.Contains(Hazard.SharedSource.Text, (await standby.AwaitAsync(Failure.SourceNotClosed)).Problem);
        Assert.True(await standby.CheckSourceAsync() is { IsShared: true, HasWriters: false });
        standby.Orders = new() { Promotes = true };
        await standby.AwaitAsync(report => $"{report.Problem}".Contains(Hazard.Writers.Text));
        standby.Orders = new() { Generation = 2 };
        await standby.AwaitAsync(report => report.Generation == 2);
        await writer.DisposeAsync();
        await standby.CatchUpAsync();

        Assert.Equal(claim, (await standby.PromoteAsync(closesSource: false)).LastWrites);
        await writer.AssertArrivedAsync(standby.AskAsync);
        Assert.Equal(0, neighbour.Refused);
        Assert.DoesNotContain("config|set", $"{await source.RunAsync("INFO", "commandstats")}");

        // The third reading shows that the second has not taken the neighbour for a writer.
        await source.RunAsync("CONFIG", "RESETSTAT");
        standby.Orders = new() { IsPromoted = true, WatchesSource = true };
        await LocalCluster.UntilAsync(async () => await source.CountCallsAsync("scan") >= 3);
        await source.RunAsync("INCR", "late");
        Assert.Contains(
            "chosen keys",
            (await standby.AwaitAsync(report => report.WritableSourceWarning is not null)).WritableSourceWarning);
    }

    [Theory(Explicit = true)]
    [InlineData("+psync")]
    [InlineData("-psync")]
    public async Task Deletions_during_the_switchover_are_not_claimed_to_have_arrived(string right)
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.SendAsync($"ACL SETUSER default {right}; DEBUG POPULATE 5000");
        await standby.Choose(null, "key:*").Start().CatchUpAsync();

        var promoting = standby.PromoteAsync(closesSource: false);
        for (var number = 0; !promoting.IsCompleted; number++, await Task.Delay(20))
        {
            await source.RunAsync("DEL", $"key:{number}");
        }

        Assert.Equal(SourceWrites.LikeExpiry, (await promoting).LastWrites);
    }

    [Theory]
    [InlineData("PING", SourceWrites.LikeExpiry)]
    [InlineData("HSET in:plain a 2", SourceWrites.Seen)]
    [InlineData("HSET in:new a 1; HEXPIRE in:new 900 FIELDS 1 a", SourceWrites.Seen)]
    public async Task Expiry_excuses_only_hashes_that_had_field_TTLs(string commands, SourceWrites verdict)
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 8.8");
        await source.SendAsync("HSET in:plain a 1; HSET in:brief a 1 b 1; HEXPIRE in:brief 900 FIELDS 1 a");
        var address = new SourceAddress(source.Endpoint) { Choice = new(null, ["in:*"]) };
        using var finder = new SourceFinder(() => address, SystemPlatform.Instance, default);
        var reading = await Task.Run(() => new KeyDigest(finder.Find(), () => { }, SystemPlatform.Instance, default));

        await source.SendAsync($"HPEXPIRE in:brief 20 FIELDS 1 a; {commands}");
        await LocalCluster.UntilAsync(async () => (await source.InfoAsync(0))["expired_subkeys"] == "1");

        Assert.Equal(verdict, await Task.Run(() => reading.Compare(finder.Find(), () => { }, default)));
    }

    [Theory(Explicit = true)]
    [InlineData("PING", "counted new writes")]
    [InlineData("ACL SETUSER default -psync; SELECT 1; SET other 1; SELECT 0", "chosen keys")]
    public async Task A_write_just_after_the_switchover_is_reported(string commands, string words)
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.SendAsync($"{commands}; SET mine 1");
        await standby.Choose(0).Start().CatchUpAsync();
        await standby.PromoteAsync(closesSource: false);

        await source.SendAsync("SET mine 2");
        standby.Orders = new() { IsPromoted = true, WatchesSource = true };

        Assert.Contains(
            words,
            (await standby.AwaitAsync(report => report.WritableSourceWarning is not null)).WritableSourceWarning);
    }

    [Fact(Explicit = true)]
    public async Task A_moved_slot_names_no_database_while_another_is_in_use()
    {
        await using var source = await LocalCluster.StartAsync("valkey 9", 2, 0, "--cluster-databases", "2");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await standby.Start().CatchUpAsync();
        var before = await ReadMarkAsync();
        await source.RunOnAsync(1, "SELECT", 1);
        await source.RunOnAsync(1, "SET", "a", 1);

        var id = await source.Masters.Last().ExecuteAsync(ClusterCommands.MyId);
        var former = await source.Masters.First().ExecuteAsync(ClusterCommands.MyId);
        await source.RunOnAsync(1, "CLUSTER", "SETSLOT", 3300, "IMPORTING", former);
        await source.RunOnAsync(1, "CLUSTER", "SETSLOT", 3300, "NODE", id);
        await LocalCluster.UntilAsync(async () => (await ReadMarkAsync()).ReplicationId != before.ReplicationId);

        Assert.NotEqual(0, (await ReadMarkAsync()).Database);

        async Task<SlotMark> ReadMarkAsync() =>
            SlotMark.Parse((await standby.AskAsync(new("GET", FollowKeys.Mark(3300)))).AsText()!);
    }

    /// <summary>With a receipt, the source could follow back unasked, and would lose its other keys.</summary>
    [Fact(Explicit = true)]
    [Trait("Needs", "Root")]
    public async Task A_part_of_a_RedisCluster_leaves_no_receipt_for_the_whole()
    {
        var file = $"{Directory.CreateDirectory("/run/slotwise").FullName}/{Guid.NewGuid()}.conf";
        await File.WriteAllTextAsync(file, "repl-diskless-sync-delay 0\n");
        await using var source =
            await RedisServer.StartAsync([ServerPrograms.Default, file], "--cluster-enabled", "no");
        File.Delete(file);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await using var keeper = await RedisConnection.ConnectAsync(
            source.Endpoint, new("default", "any"), new() { Name = ReadOnlyMarker.OperatorClientName });
        await keeper.ExecuteAsync(new RedisCommand("MSET", "in:a", 1, "out", 1));
        var run = (await standby.Choose(null, "in:*").Start().CatchUpAsync()).Run;

        var report = await standby.PromoteAsync(accepted: Hazard.SharedSource.IdIn(run));

        Assert.True(report is { Token: not null, SourceUid: not null });
        Assert.Equal(0, await standby.Cluster.Masters.First().ExecuteAsync(ServerCommands.FunctionLibraryCount));
    }

    /// <summary>The cluster has the keys of database 1 that begin with "in:", and no others.</summary>
    static async Task<FollowReport> AssertChosenAsync(Standby standby, LocalCluster source)
    {
        var report = await standby.CatchUpAsync();
        await Task.WhenAll(source.Masters.Select(master => master.ExecuteAsync(new RedisCommand("SELECT", 1))));
        var prefix = $"<{Convert.ToBase64String(Encoding.ASCII.GetBytes("in:"))}";
        var there = await Contents.ReadAsync(source.Masters);
        Assert.Equal(
            there.Where(key => key.Name.StartsWith(prefix, StringComparison.Ordinal)),
            await Contents.ReadAsync(standby.Cluster.Masters));
        return report;
    }
}
