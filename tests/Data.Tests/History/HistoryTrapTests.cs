using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Data.Tests.History;

/// <summary>Where a plain replay of a stream would give wrong keys.</summary>
public sealed class HistoryTrapTests
{
    [Theory(Explicit = true)]
    [InlineData("redis 7.0")]
    [InlineData("valkey 9")]
    public async Task Writes_that_a_failover_abandons_are_only_in_the_seconds_before_it(string server)
    {
        await using var rig = await ArchiveRig.StartAsync(server, replicas: 1);
        var archiver = rig.Start();
        await rig.Cluster.RunAsync("SET", "common", 1);
        await archiver.AwaitSecondAsync();
        await rig.AwaitReplicaAsync(1, master: 0);
        await rig.Cluster.RunOnAsync(1, "CONFIG", "SET", "masteruser", "nobody", "masterauth", "wrong");
        await rig.Cluster.RunOnAsync(0, "CLIENT", "KILL", "TYPE", "replica");
        await rig.Cluster.RunAsync("SET", "abandoned", 1);
        var before = await archiver.AwaitSecondAsync();

        await rig.Cluster.Nodes[0].Server.KillAsync();
        var died = DateTimeOffset.UtcNow.AddMilliseconds(100);
        await archiver.AwaitProblemAsync("does not answer");
        await rig.Cluster.RunOnAsync(1, "CLUSTER", "FAILOVER", "TAKEOVER");
        await rig.Cluster.RunOnAsync(1, "SET", "later", new string('x', 200));
        var after = await archiver.AwaitSecondAsync();

        Assert.Equal(["abandoned", "common"], rig.ReadKeys(before));
        Assert.Equal(["common"], rig.ReadKeys(rig.Seconds.First(second => second > died)));
        Assert.Equal(["common", "later"], rig.ReadKeys(after));
        Assert.Equal("1", (await rig.Cluster.InfoAsync(1))["total_forks"]);
    }

    [Theory(Explicit = true)]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8")]
    [InlineData("valkey 9")]
    public async Task Each_second_has_every_key_once_while_a_slot_moves_key_by_key(string server)
    {
        const int Keys = 30_000;
        await using var rig = await ArchiveRig.StartAsync(server, shards: 2);
        var slot = SlotHash.Of("b");
        var source = rig.Cluster.Nodes[0].Connection;
        var target = rig.Cluster.Nodes[1].Connection;
        await rig.Cluster.RunOnAsync(0, "DEBUG", "POPULATE", Keys, "{b}");
        await rig.Cluster.RunAsync("SET", "a", 1);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await target.ExecuteAsync(ClusterCommands.SetSlotImporting(slot, await rig.IdAsync(0)));
        await source.ExecuteAsync(ClusterCommands.SetSlotMigrating(slot, await rig.IdAsync(1)));

        for (var round = 0; round < 3; round++)
        {
            // Keys move without a rest around the start of each second, when the servers are asked.
            var stored = archiver.AwaitSecondAsync();
            while (!stored.IsCompleted
                && await source.ExecuteAsync(ClusterCommands.GetKeysInSlot(slot, 1)) is [var key])
            {
                await rig.Cluster.RunOnAsync(0, "MIGRATE", "127.0.0.1", target.Endpoint.Port, key, 0, 60_000);
                await Task.Delay(DateTimeOffset.UtcNow.Millisecond is > 100 and < 950 ? 20 : 0);
            }

            await stored;
        }

        await archiver.KillAsync();
        foreach (var keys in rig.Seconds.TakeLast(3).Select(second => rig.ReadKeys(second, SlotSet.Of(slot))))
        {
            Assert.Equal((Keys, Keys), (keys.Count, keys.Distinct().Count()));
        }
    }

    [Theory(Explicit = true)]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8")]
    public async Task The_keys_of_a_slot_that_a_higher_epoch_took_do_not_return_with_it(string server)
    {
        await using var rig = await ArchiveRig.StartAsync(server, shards: 2, replicas: 1);
        var slot = SlotHash.Of("b");
        await rig.Cluster.RunAsync("SET", "b", 1);
        var archiver = rig.Start();
        var before = await archiver.AwaitSecondAsync();

        foreach (var taker in new[] { 1, 0 })
        {
            var id = await rig.IdAsync(taker);
            await rig.Cluster.RunOnAsync(taker, "CLUSTER", "BUMPEPOCH");
            await rig.Cluster.RunOnAsync(taker, "CLUSTER", "SETSLOT", slot, "NODE", id);
            await rig.AwaitOwnerAsync(1 - taker, SlotSet.Of(slot), id);
            Assert.Empty(rig.ReadKeys(await archiver.AwaitSecondAsync()));
        }

        Assert.Equal(["b"], rig.ReadKeys(before));
    }

    [Fact(Explicit = true)]
    public async Task No_second_has_a_key_under_both_names_that_moved_and_was_renamed_between_two_samples()
    {
        const int Keys = 5000;
        await using var rig = await ArchiveRig.StartAsync("redis 7.0", shards: 2);
        var slot = SlotHash.Of("b");
        var source = rig.Cluster.Nodes[0].Connection;
        var target = rig.Cluster.Nodes[1].Connection;
        await rig.Cluster.RunOnAsync(0, "DEBUG", "POPULATE", Keys, "{b}");
        var ports = new SteeredPorts();
        var archiver = rig.Start(ports);
        await archiver.AwaitSecondAsync();
        await target.ExecuteAsync(ClusterCommands.SetSlotImporting(slot, await rig.IdAsync(0)));
        await source.ExecuteAsync(ClusterCommands.SetSlotMigrating(slot, await rig.IdAsync(1)));
        var moved = 0;
        var renames = true;
        ports.BeforeSample = port => port == target.Endpoint.Port ? MoveAsync($"{{b}}:{moved++}") : Task.CompletedTask;

        await archiver.AwaitProblemAsync("a transaction may have met");
        renames = false;
        await archiver.AwaitSecondAsync();
        await archiver.KillAsync();

        Assert.All(rig.Seconds, second => Assert.Equal(Keys, rig.ReadKeys(second).Count));

        async Task MoveAsync(string key)
        {
            await rig.Cluster.RunOnAsync(0, "MIGRATE", "127.0.0.1", target.Endpoint.Port, key, 0, 60_000);
            const string Rename = "redis.call('SET', KEYS[1] .. 'x', 1) redis.call('DEL', KEYS[1])";
            RedisCommand write = renames ? new("EVAL", Rename, 1, key) : new("APPEND", key, "x");
            (await target.ExecuteAsync([new("ASKING"), write]))[1].ThrowIfError();
        }
    }

    [Theory(Explicit = true)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task On_Redis_7_0_a_slot_that_is_taken_and_returned_between_two_samples_is_noticed(bool raisesEpoch)
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0", shards: 2, replicas: 1);
        rig.Limits = rig.Limits with { StreamBytes = 100_000 };
        await rig.Cluster.RunAsync("SET", "b", 1);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await archiver.StopAsync();

        await TakeAndReturnAsync(rig, "b", raisesEpoch);
        archiver = rig.Start();
        Assert.Empty(rig.ReadKeys(await archiver.AwaitSecondAsync()));

        // The replica still has the key when the next base is due.
        await rig.Cluster.RunAsync("SET", "{b}large", new string('x', 300_000));
        await LocalCluster.UntilAsync(async () =>
            rig.Catalogue.Find(await archiver.AwaitSecondAsync()).Second.Shards[0].Base.Offset > 300_000);
        Assert.Equal(["{b}large"], rig.ReadKeys(time: null));
    }

    [Fact(Explicit = true)]
    public async Task On_Redis_7_0_a_replica_with_keys_that_its_master_dropped_earlier_gives_no_base()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0", shards: 2, replicas: 1);
        await rig.Cluster.RunAsync("SET", "b", 1);
        await TakeAndReturnAsync(rig, "b", raisesEpoch: false);

        Assert.Empty(rig.ReadKeys(await rig.Start().AwaitSecondAsync()));
    }

    [Fact(Explicit = true)]
    public async Task On_Redis_7_0_a_restore_reports_the_keys_of_a_return_whose_commands_were_wiped()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0", shards: 2);
        await rig.Cluster.RunAsync("SET", "b", 1);
        await rig.Cluster.RunOnAsync(0, "CONFIG", "RESETSTAT");
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await archiver.StopAsync();
        await TakeAndReturnAsync(rig, "b", raisesEpoch: false);
        await rig.Cluster.RunOnAsync(0, "CONFIG", "RESETSTAT");

        var second = await rig.Start().AwaitSecondAsync();

        using var replayed = ArchiveRig.Replay(rig.Catalogue.Find(second), rig.Files, "redis 7.0");
        Assert.Contains("1 key more than its master", Assert.Single(replayed.Files[0].Provenance.Warnings));
    }

    [Theory(Explicit = true)]
    [InlineData("redis 8.8")]
    [InlineData("valkey 9")]
    public async Task A_base_from_the_middle_of_an_atomic_import_leads_to_all_keys(string server)
    {
        const int Keys = 2000;
        await using var rig = await ArchiveRig.StartAsync(server, shards: 2, replicas: 1);
        var slots = SlotSet.Of(SlotHash.Of("b"));
        var random = new Random(1);
        var source = rig.Cluster.Nodes[0].Connection;
        var keys = Enumerable.Range(0, Keys).Select(number => $"{{b}}{number}");
        await source.ExecuteAsync([.. keys.Select(key => new RedisCommand("RPUSH", key, random.GetHexString(1000)))]);
        await rig.Cluster.RunOnAsync(0, "CONFIG", "SET", "rdb-key-save-delay", 4000);
        var id = await rig.IdAsync(1);
        await (server == "valkey 9"
            ? source.ExecuteAsync(SlotJobCommands.StartValkeyJob(slots, id))
            : rig.Cluster.Nodes[1].Connection.ExecuteAsync(SlotJobCommands.StartRedisTask(slots)));
        await rig.AwaitInfoAsync(3, replica => replica.ReplicaOffset > 100_000);

        var archiver = rig.Start();
        var during = await archiver.AwaitSecondAsync();
        await rig.AwaitOwnerAsync(0, slots, id);
        var after = await archiver.AwaitSecondAsync();

        Assert.Equal(Keys, rig.ReadKeys(during).Count);
        Assert.Equal(Keys, rig.ReadKeys(after).Count);
    }

    static async Task TakeAndReturnAsync(ArchiveRig rig, string key, bool raisesEpoch)
    {
        var slot = SlotHash.Of(key);
        var owner = await rig.IdAsync(0);
        var taker = await rig.IdAsync(1);
        await rig.Cluster.RunOnAsync(1, "CLUSTER", "SETSLOT", slot, "NODE", taker);
        await rig.AwaitOwnerAsync(0, SlotSet.Of(slot), taker);
        await rig.Cluster.RunOnAsync(1, "CLUSTER", "SETSLOT", slot, "NODE", owner);

        // A claim that is still on its way would take the slot again.
        await Task.Delay(500);
        await rig.Cluster.RunOnAsync(0, "CLUSTER", raisesEpoch ? "BUMPEPOCH" : "MYID");
        await rig.Cluster.RunOnAsync(0, "CLUSTER", "SETSLOT", slot, "NODE", owner);
    }
}
