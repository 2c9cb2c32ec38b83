using Slotwise.Data.History.Format;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Data.Tests.History;

/// <summary>
/// A master drops the keys of a slot that a higher epoch takes, and Redis 7.0 leaves that out of its stream. Node 0 has
/// the key b, and node 2 is its replica. A stopped archiver makes room for all that happens between two samples.
/// </summary>
public sealed class DroppedSlotTests
{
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

    [Theory(Explicit = true)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_slot_that_is_taken_and_returned_between_two_samples_is_noticed(bool raisesEpoch)
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0", shards: 2, replicas: 1);
        rig.Limits = rig.Limits with { StreamBytes = 100_000 };
        await rig.Cluster.RunAsync("SET", "b", 1);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await archiver.StopAsync();

        await TakeAndReturnAsync(rig, raisesEpoch: raisesEpoch);
        archiver = rig.Start();
        Assert.Empty(rig.ReadKeys(await archiver.AwaitSecondAsync()));

        // The replica still has the key when the next base is due.
        await AwaitNextBaseAsync(rig, archiver);
        Assert.Equal(["{b}large"], rig.ReadKeys(time: null));
    }

    [Theory(Explicit = true)]
    [InlineData("reset")]
    [InlineData("failover")]
    [InlineData("arrival of many slots")]
    [InlineData("other forced loss")]
    public async Task A_return_is_noticed_beside_an_event_that_changes_the_counts(string cover)
    {
        await using var rig = await StartWithHistoryAsync();
        if (cover == "failover")
        {
            await PromoteAsync(rig);
        }

        await TakeAndReturnAsync(rig, master: cover == "failover" ? 2 : 0);
        await (cover switch
        {
            "reset" => ResetAsync(rig),
            "arrival of many slots" => MoveAsync(rig, to: 0, SlotSet.FromRange(16_000, 16_099)),
            "other forced loss" => LoseSlotAsync(rig),
            _ => Task.CompletedTask,
        });

        Assert.Empty(rig.ReadKeys(await rig.Start().AwaitSecondAsync()));
    }

    [Fact(Explicit = true)]
    public async Task A_slot_that_returns_by_an_ordinary_move_after_a_base_has_no_value_from_the_replica()
    {
        await using var rig = await StartAsync();
        await using var target = await LocalCluster.StartAsync("redis 7.0");
        rig.Limits = rig.Limits with { StreamBytes = 100_000 };
        await TakeAsync(rig, master: 0);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();

        await MoveAsync(rig, to: 0, SlotSet.Of(SlotHash.Of("b")));
        await rig.Cluster.RunAsync("INCRBY", "b", 10);
        await AwaitNextBaseAsync(rig, archiver);

        await rig.RestoreAsync(await archiver.AwaitSecondAsync(), target);
        Assert.Equal("10", $"{await target.RunAsync("GET", "b")}");
    }

    [Fact(Explicit = true)]
    public async Task A_move_and_a_failover_alone_need_no_new_base_for_the_target()
    {
        await using var rig = await StartWithHistoryAsync();
        var first = rig.Files.NewestSecond.Second.Shards[0].Base;

        await MoveAsync(rig, to: 0, SlotSet.FromRange(16_000, 16_099));
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await PromoteAsync(rig);

        Assert.Equal(first, await FindBaseAsync(rig, archiver));
    }

    [Fact(Explicit = true)]
    public async Task The_source_of_a_move_gets_one_base_from_its_replica_and_none_for_a_later_failover()
    {
        await using var rig = await StartWithHistoryAsync();
        var first = rig.Files.NewestSecond.Second.Shards[0].Base;
        var next = first;

        await MoveAsync(rig, to: 1, SlotSet.FromRange(3250, 3349));
        var archiver = rig.Start();
        await LocalCluster.UntilAsync(async () => (next = await FindBaseAsync(rig, archiver)) != first);
        await PromoteAsync(rig);

        Assert.Equal(next, await FindBaseAsync(rig, archiver));
        Assert.Equal("0", (await rig.Cluster.InfoAsync(0))["total_forks"]);
    }

    [Fact(Explicit = true)]
    public async Task Resets_on_a_schedule_cost_one_fork_and_the_history_goes_on()
    {
        await using var rig = await StartAsync();
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();

        for (var round = 0; round < 5; round++)
        {
            await ResetAsync(rig);
            await archiver.AwaitSecondAsync();
            Assert.Equal(round == 0 ? "1" : "0", (await rig.Cluster.InfoAsync(0))["total_forks"]);
        }
    }

    [Fact(Explicit = true)]
    public async Task A_long_row_of_commands_by_hand_costs_one_fork_at_its_end()
    {
        await using var rig = await StartAsync();
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();

        for (var slot = 0; slot < 60; slot++)
        {
            await rig.Cluster.RunOnAsync(0, "CLUSTER", "SETSLOT", slot, "STABLE");
            await Task.Delay(100);
        }

        await archiver.AwaitSecondAsync();
        Assert.Equal("1", (await rig.Cluster.InfoAsync(0))["total_forks"]);
    }

    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_keys_that_a_replica_has_kept_count_from_its_promotion_on(bool wasArchiving)
    {
        await using var rig = await (wasArchiving ? StartWithHistoryAsync() : StartAsync());
        await TakeAndReturnAsync(rig, raisesEpoch: true);
        var archiver = rig.Start();
        Assert.Empty(rig.ReadKeys(await archiver.AwaitSecondAsync()));

        await PromoteAsync(rig);

        Assert.Equal("1", $"{await rig.Cluster.RunOnAsync(2, "GET", "b")}");
        Assert.Equal(["b"], rig.ReadKeys(await archiver.AwaitSecondAsync()));
    }

    [Fact(Explicit = true)]
    public async Task A_dropped_counter_that_is_written_again_has_the_value_of_the_master_of_its_second()
    {
        await using var rig = await StartWithHistoryAsync();
        await using var target = await LocalCluster.StartAsync("redis 7.0");
        await TakeAndReturnAsync(rig, raisesEpoch: true);
        await rig.Cluster.RunOnAsync(0, "INCRBY", "b", 10);
        var archiver = rig.Start();
        var before = await archiver.AwaitSecondAsync();
        await PromoteAsync(rig);

        foreach (var (second, value) in new[] { (before, "10"), (await archiver.AwaitSecondAsync(), "11") })
        {
            await rig.RestoreAsync(second, target);
            Assert.Equal(value, $"{await target.RunAsync("GET", "b")}");
        }
    }

    [Fact(Explicit = true)]
    public async Task A_restore_reports_the_keys_of_a_return_that_imitated_ordinary_moves()
    {
        await using var rig = await StartWithHistoryAsync();
        await TakeAndReturnAsync(rig);

        // Two slots have moved, and each side has run four commands.
        await LoseSlotAsync(rig, slot: 0);
        await LoseSlotAsync(rig, slot: 1);
        await rig.Cluster.RunOnAsync(0, "CLUSTER", "SETSLOT", 1, "STABLE");

        // The base that follows a move would put it right.
        await rig.Cluster.RunOnAsync(0, "SET", "{b}slow", 1);
        await rig.Cluster.RunOnAsync(0, "CONFIG", "SET", "rdb-key-save-delay", 20_000_000);
        var second = await rig.Start().AwaitSecondAsync();

        using var replayed = ArchiveRig.Replay(rig.Catalogue.Find(second), rig.Files, "redis 7.0");
        Assert.Contains("1 key more than its master", Assert.Single(replayed.Files[0].Provenance.Warnings));
    }

    static async Task<ArchiveRig> StartAsync()
    {
        var rig = await ArchiveRig.StartAsync("redis 7.0", shards: 2, replicas: 1);
        await rig.Cluster.RunAsync("SET", "b", 1);
        await ResetAsync(rig);
        return rig;
    }

    static async Task<ArchiveRig> StartWithHistoryAsync()
    {
        var rig = await StartAsync();
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await archiver.StopAsync();
        return rig;
    }

    static async Task<ShardBase> FindBaseAsync(ArchiveRig rig, RunningArchiver archiver) =>
        rig.Catalogue.Find(await archiver.AwaitSecondAsync()).Second.Shards[0].Base;

    static async Task AwaitNextBaseAsync(ArchiveRig rig, RunningArchiver archiver)
    {
        await rig.Cluster.RunAsync("SET", "{b}large", new string('x', 300_000));
        await LocalCluster.UntilAsync(async () => (await FindBaseAsync(rig, archiver)).Offset > 300_000);
    }

    static Task<RespValue[]> ResetAsync(ArchiveRig rig) =>
        Task.WhenAll(Enumerable.Range(0, 4).Select(node => rig.Cluster.RunOnAsync(node, "CONFIG", "RESETSTAT")));

    static async Task PromoteAsync(ArchiveRig rig)
    {
        var master = (await rig.Cluster.Nodes[0].Connection.ExecuteAsync(ClusterCommands.Nodes)).Myself!;
        await rig.AwaitOwnerAsync(2, master.Slots, master.Id);
        await rig.AwaitReplicaAsync(2, master: 0);
        await rig.Cluster.RunOnAsync(2, "CLUSTER", "FAILOVER", "TAKEOVER");
        await rig.AwaitInfoAsync(0, info => info.IsMasterLinkUp);
        await rig.AwaitOwnerAsync(1, master.Slots, await rig.IdAsync(2));
    }

    static async Task MoveAsync(ArchiveRig rig, int to, SlotSet slots)
    {
        var move = new SlotMove
        {
            Source = new(rig.Cluster.Nodes[1 - to].Connection, await rig.IdAsync(1 - to)),
            Target = new(rig.Cluster.Nodes[to].Connection, await rig.IdAsync(to)),
            Slots = slots,
            MaxStall = TimeSpan.FromSeconds(10),
        };
        await LocalCluster.UntilAsync(
            async () => (await new SetSlotMover(TimeProvider.System).MoveAsync(move, default)).Moved == move.Slots);
    }

    static async Task LoseSlotAsync(ArchiveRig rig, int slot = 0)
    {
        await rig.Cluster.RunOnAsync(1, "CLUSTER", "SETSLOT", slot, "NODE", await rig.IdAsync(1));
        await rig.Cluster.RunOnAsync(0, "CLUSTER", "SETSLOT", slot, "NODE", await rig.IdAsync(1));
    }

    static async Task TakeAsync(ArchiveRig rig, int master)
    {
        var slot = SlotHash.Of("b");
        var taker = await rig.IdAsync(1);
        await rig.Cluster.RunOnAsync(1, "CLUSTER", "BUMPEPOCH");
        await rig.Cluster.RunOnAsync(1, "CLUSTER", "SETSLOT", slot, "NODE", taker);
        await rig.AwaitOwnerAsync(master, SlotSet.Of(slot), taker);
    }

    static async Task TakeAndReturnAsync(ArchiveRig rig, int master = 0, bool raisesEpoch = false)
    {
        var slot = SlotHash.Of("b");
        var owner = await rig.IdAsync(master);
        await TakeAsync(rig, master);
        await rig.Cluster.RunOnAsync(1, "CLUSTER", "SETSLOT", slot, "NODE", owner);

        // A claim that is still on its way would take the slot again.
        await Task.Delay(500);
        await rig.Cluster.RunOnAsync(master, "CLUSTER", raisesEpoch ? "BUMPEPOCH" : "MYID");
        await rig.Cluster.RunOnAsync(master, "CLUSTER", "SETSLOT", slot, "NODE", owner);
    }
}
