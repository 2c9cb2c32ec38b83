using Slotwise.Data.History.Format;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Rdb;
using Slotwise.Data.Tests.Following;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>A replay gives what a replica had at that second, however much later it runs.</summary>
public sealed class ReplayedValueTests
{
    /// <summary>In milliseconds. Every first TTL has passed when the replay begins.</summary>
    const int Short = 2000;

    static readonly string[] Unusual =
    [
        "--hash-max-listpack-entries", "1024", "--zset-max-listpack-entries", "2", "--list-max-listpack-size", "3",
        "--stream-node-max-entries", "2", "--hll-sparse-max-bytes", "0",
    ];

    [Theory]
    [InlineData("redis 8.8", 1)]
    [InlineData("redis 7.0", 2, Explicit = true)]
    [InlineData("redis 7.4", 3, Explicit = true)]
    [InlineData("valkey 9", 4, Explicit = true)]
    public async Task Every_write_is_replayed_with_renewed_TTLs_and_unusual_settings(string server, int seed)
    {
        string[] directives = [.. Unusual, .. ArchiveRig.Directives];
        await using var rig = new ArchiveRig(server, await LocalCluster.StartAsync(server, 1, 1, directives));
        await using var elsewhere = await LocalCluster.StartSingleAsync(server);
        var replica = rig.Cluster.Nodes[1].Connection;
        await replica.ExecuteAsync(new RedisCommand("READONLY"));
        await SendAsync(rig, "HSET based a 1", $"HPEXPIRE based {3 * Short} FIELDS 1 a", $"PEXPIRE based {3 * Short}");
        var baseExpires = Task.Delay(3 * Short);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await SendAsync(rig, "HINCRBY based a 1", $"HPEXPIREAT based {Contents.Future} FIELDS 1 a", "PERSIST based");

        await new EveryWrite(rig.Cluster, elsewhere.Endpoint.Port, new Random(seed))
        {
            Before = $"PEXPIRE K {Short}; HPEXPIRE K {Short} FIELDS 3 a b c",
            After = $"PEXPIREAT K {Contents.Future}; HPEXPIREAT K {Contents.Future} FIELDS 4 a b c d; "
                + $"PERSIST O; HPERSIST O FIELDS 3 a b c",
        }.WriteAllAsync();
        await RenewAndRepeatAsync(rig);
        await baseExpires;
        await rig.AwaitReplicaAsync(1, master: 0);
        var second = await archiver.AwaitSecondAsync();
        var expected = await Contents.ReadAsync([replica]);
        await archiver.StopAsync();

        await rig.RestoreAsync(second, rig.Cluster);

        var restored = await Contents.ReadAsync(rig.Cluster.Masters);
        Assert.InRange(expected.Count, 100, 1000);
        Assert.Equal(expected.Select(key => key.Name), restored.Select(key => key.Name));
        Assert.All(expected.Zip(restored), pair => Assert.Equal(pair.First, pair.Second));
        Assert.Equal("50", (await rig.Cluster.RunAsync("HGET", "counter", "a")).AsText());
    }

    [Fact]
    public async Task Each_setting_counts_from_its_change_and_an_old_history_takes_those_of_the_new_cluster()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        await SendAsync(rig, "CONFIG SET hash-max-listpack-entries 1");
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await SendAsync(rig, "HSET early a 1 b 2", "CONFIG SET hash-max-listpack-entries 1024");
        await archiver.AwaitSecondAsync();
        await SendAsync(rig, $"HSET late {string.Join(' ', Enumerable.Range(0, 2000))}");
        var moment = rig.Catalogue.Find(await archiver.AwaitSecondAsync());
        await archiver.StopAsync();
        var old = moment.Second with { Shards = [moment.Second.Shards[0] with { Settings = null }] };
        var segment = new Data.History.Reading.HistoryFiles(rig.Files.Store, TestStore.Owner, default)
            .FindSecond(old.Second, run: null).Segment;
        var replay = new MomentReplay(moment, Key: null, [ArchiveRig.HostOf("redis 7.0")]);
        var ofOld = replay with { Moment = new(rig.Files.Store, moment.History, segment, old) };

        Assert.Equal(RdbType.HashListpack, ReadTypes(replay)["late"]);
        Assert.Equal(RdbType.Hash, ReadTypes(ofOld)["late"]);
        ofOld = ofOld with { Limits = new() { Settings = "hash-max-listpack-entries 1024\ndir /\nrequirepass x" } };
        Assert.Equal(RdbType.HashListpack, ReadTypes(ofOld)["late"]);
    }

    [Theory]
    [InlineData("redis 7.0", Explicit = true)]
    [InlineData("redis 8.8", Explicit = true)]
    [InlineData("valkey 9", Explicit = true)]
    [Trait("Needs", "Root")]
    public async Task A_modules_settings_count_and_its_odd_commands_cost_no_other_key(string server)
    {
        using var folder = new TestStore();
        var (module, loader) = await TallyModule.BuildAsync(folder.Root, server);
        string[] directives = ["--loadmodule", module, .. ArchiveRig.Directives];
        await using var rig = new ArchiveRig(server, await LocalCluster.StartAsync(server, 1, 0, directives));
        await SendAsync(rig, "CONFIG SET tally.first 100");
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await SendAsync(rig, "TALLY.ADD early", "TS.INCRBY timed 1 TIMESTAMP 5");
        await archiver.AwaitSecondAsync();
        Assert.Null(archiver.Report.UnreplayableCommands);
        await SendAsync(rig, "CONFIG SET tally.first 200");
        await archiver.AwaitSecondAsync();
        await SendAsync(rig, "TALLY.ADD late", "TS.INCRBY untimed\n 1", "FT.DROPINDEX index");
        await SendAsync(rig, "MULTI", "TALLY.FULL {f}ilter", "SET {f}other 1", "EXEC");
        var second = await archiver.AwaitSecondAsync();
        Assert.Contains("TS.INCRBY", archiver.Report.UnreplayableCommands);
        await archiver.StopAsync();
        await rig.Cluster.FlushAsync();

        using var replayed = new MomentReplay(rig.Catalogue.Find(second), Key: null, [loader]).Run(default);
        var warnings = (await new Import(rig.Cluster.ListAsync).RunAsync(replayed.Files, default)).Warnings;

        Assert.Equal(["100", "200", "1"], await SendAsync(rig, "TALLY.GET early", "TALLY.GET late", "GET {f}other"));
        const string Doubt = "may differ from their original values, as";
        Assert.Contains($"1 key (namely \"{{f}}ilter\") {Doubt} TALLY.FULL has failed in the replay", warnings);
        Assert.Contains($"1 key (namely \"untimed\\x0a\") {Doubt} TS.INCRBY is replicated without its time", warnings);
    }

    [Fact(Explicit = true)]
    public async Task A_stream_that_empties_a_slot_is_replayed_in_cluster_mode()
    {
        await using var rig = await ArchiveRig.StartAsync("valkey 9");
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await SendAsync(rig, "SET a 1", "SET b 1", $"CLUSTER FLUSHSLOT {SlotHash.Of("a")}");

        Assert.Equal(["b"], rig.ReadKeys(await archiver.AwaitSecondAsync()));
    }

    [Theory]
    [InlineData("hash-max-listpack-value", "64", true)]
    [InlineData("ts-compaction-policy", "max:1m:1h;avg:1d:2y", true)]
    [InlineData("tally.first", "100", true)]
    [InlineData("vault.password", "hunter2", false)]
    [InlineData("ts-num-threads", "3", false)]
    [InlineData("masterauth", "12345", false)]
    [InlineData("ts-encoding", "a\ndir /", false)]
    public void A_history_carries_only_settings_that_shape_keys(string name, string value, bool isCarried) =>
        Assert.Equal(isCarried ? $"{name} {value}" : "", ReplaySettings.Write([new(name, value)]));

    [Fact]
    public void A_failover_keeps_the_settings_that_its_replica_had_been_given()
    {
        var made = new ShardBase("file", 1, "", "a", Offset: 20, Since: 0, At: 0, "");
        var chain = new StreamChain("a", 0, 100).WithSettings("one", 0).WithSettings("two", 10).WithSettings("two", 15)
            .WithSettings(null, 30).WithSettings("three", 90).WithBase(made, divergence: null).Branch("b", 80);

        var recipe = chain.FindRecipe(new("b", 120, SlotSet.Full, SlotSet.Empty, 0, ""), second: 1);

        Assert.Equal([new(10, "two"), new(80, "three")], recipe!.Settings!);
    }

    /// <summary>What a server does wrongly with a file, or by its own clock.</summary>
    static async Task RenewAndRepeatAsync(ArchiveRig rig)
    {
        const string Same = "XADD events IDMPAUTO producer * field 1";
        await SendAsync(rig, "XADD events * field 0", "XCFGSET events IDMP-DURATION 1", Same, Same);
        await SendAsync(rig, "HSET lease a 0", "HSET lifted a 1 b 1", $"HPEXPIRE lifted {Short} FIELDS 2 a b");
        await SendAsync(rig, "HPERSIST lifted FIELDS 1 a", "HGETEX lifted PERSIST FIELDS 1 b");
        for (var round = 0; round < 5; round++)
        {
            var ttl = round < 4 ? $"PX {5 * Short}" : $"PXAT {Contents.Future}";
            var renewal = round < 4 ? $"HPEXPIRE counter {5 * Short}" : $"HPEXPIREAT counter {Contents.Future}";
            await SendAsync(rig, "HINCRBY counter a 10", $"{renewal} FIELDS 1 a");
            await SendAsync(rig, $"HPEXPIRE lease {Short} FIELDS 1 a", $"HSETEX lease FXX {ttl} FIELDS 1 a {round}");
            await SendAsync(rig, $"HPEXPIRE counter {Short} FIELDS 1 a", "HINCRBY counter a 0");
            await SendAsync(rig, $"{renewal} FIELDS 1 a");
        }

        await SendAsync(rig, $"HPEXPIREAT lease {Contents.Future} FIELDS 1 a");
        await Task.Delay(Short + 1000);
        await SendAsync(rig, Same, "XADD events KEEPREF IDMP producer 7 MAXLEN ~ 100 * IDMP 2");
    }

    /// <summary>Older servers refuse some commands.</summary>
    static async Task<string?[]> SendAsync(ArchiveRig rig, params string[] commands)
    {
        RedisCommand[] all = [.. commands.Select(command => new RedisCommand([.. command.Split(' ')]))];
        return [.. (await rig.Cluster.Masters.First().ExecuteAsync(all)).Select(reply => reply.AsText())];
    }

    static Dictionary<string, RdbType> ReadTypes(MomentReplay replay)
    {
        using var replayed = replay.Run(default);
        return replayed.Files[0].ReadKeys(Read, progress: null, default);

        static Dictionary<string, RdbType> Read(RdbReader reader)
        {
            var types = new Dictionary<string, RdbType>();
            for (; reader.NextKey(); reader.SkipValue())
            {
                types[System.Text.Encoding.UTF8.GetString(reader.Key)] = reader.Type;
            }

            return types;
        }
    }
}
