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
}
