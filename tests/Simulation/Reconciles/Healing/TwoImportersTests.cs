using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>A slot that somebody marked IMPORTING at two masters. Their replicas do not know of the marks.</summary>
public sealed class TwoImportersTests
{
    const int Slot = 100;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Keys_are_served_after_the_importer_that_holds_them_has_ended(bool migratesToTheOther)
    {
        var world = Importing();
        world.Write(world.Master(1), world.NewKey(Slot));
        if (migratesToTheOther)
        {
            world.Tell(world.Master(0), "CLUSTER", "SETSLOT", Slot, "MIGRATING", world.Master(2).View.Id);
        }

        Replace(world, world.Master(1));
        world.Settle();

        world.AssertWhole(3, 1);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Keys_are_served_whichever_write_of_the_repair_their_master_ends_at(int write)
    {
        var world = Importing();
        var (holder, last) = (world.Master(1), world.Writes + write);
        world.Write(holder, world.NewKey(Slot));
        world.Wait(0.1);
        world.Writing = () =>
        {
            if (world.Writes == last)
            {
                world.Simulator.After(TimeSpan.Zero, holder.Kill);
            }
        };

        world.Run(5);
        world.Settle();

        Assert.False(holder.IsRunning);
        world.AssertWhole(3, 1);
    }

    [Fact]
    public void A_conflict_outlasts_the_ends_of_both_importers_until_the_user_decides()
    {
        var world = Importing();
        var wrong = world.NewKey(Slot);
        world.Write(world.Master(2), wrong);
        world.Forget(Slotwise.Redis.SlotSet.Of(Slot));
        world.Write(world.Master(1), $"{{{wrong}}}:right");

        foreach (var shard in (int[])[1, 2])
        {
            Replace(world, world.Master(shard));
            world.Run(30);

            Assert.Equal("False", world.Condition("Ready").Status);
            Assert.Equal("SlotConflict", world.Condition("Stalled").Reason);
        }

        world.Ask(world.Master(2), new("ASKING"), new("DEL", wrong));
        world.Settle();
        world.AssertWhole(3, 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Keys_whose_marks_all_ended_with_their_masters_hold_Ready_back_until_the_user_decides(bool isStale)
    {
        var world = Importing();
        var key = world.NewKey(Slot);
        world.Write(world.Master(1), key);
        Replace(world, world.Master(1));
        Replace(world, world.Master(2));
        world.Run(200);

        Assert.Equal(("False", "StrayKeys"), (world.Condition("Ready").Status, world.Condition("Stalled").Reason));
        Assert.Contains($"SETSLOT {Slot} IMPORTING {world.Master(0).View.Id}", world.Condition("Stalled").Message);

        world.Tell(world.Master(1), "CLUSTER", "SETSLOT", Slot, "IMPORTING", world.Master(0).View.Id);
        if (isStale)
        {
            world.Ask(world.Master(1), new("ASKING"), new("DEL", key));
            world.Forget(Slotwise.Redis.SlotSet.Of(Slot));
        }

        world.Settle();
        world.AssertWhole(3, 1);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Stray_keys_hold_slots_back_also_while_another_slot_is_open()
    {
        var world = Importing();
        world.Write(world.Master(1), world.NewKey(Slot));
        Replace(world, world.Master(1));
        Replace(world, world.Master(2));
        world.Run(200);
        var key = world.NewKey(Slot + 1);
        foreach (var shard in new[] { 1, 2 })
        {
            world.Tell(world.Master(shard), "CLUSTER", "SETSLOT", Slot + 1, "IMPORTING", world.Master(0).View.Id);
            world.Ask(world.Master(shard), new("ASKING"), new("SET", key, $"of shard {shard}"));
        }

        world.Change(spec => spec with { Shards = 4 });
        world.Run(120);

        Assert.Equal("True", world.Condition("Stalled").Status);
        Assert.Equal(3, world.Servers.Count(server => server.View is { IsMaster: true, Slots.IsEmpty: false }));
    }

    [Fact]
    public void After_a_failover_neither_a_silent_surplus_pod_nor_an_open_slot_holds_other_slots_back()
    {
        var world = ClusterCase.Formed(shards: 4);
        Replace(world, world.Master(1));
        world.Settle();
        var (key, leaving) = (world.NewKey(Slot), world.Master(3));
        foreach (var shard in new[] { 1, 2 })
        {
            world.Tell(world.Master(shard), "CLUSTER", "SETSLOT", Slot, "IMPORTING", world.Master(0).View.Id);
            world.Ask(world.Master(shard), new("ASKING"), new("SET", key, $"of shard {shard}"));
        }

        world.Hide(world.Replica(3));
        world.Change(spec => spec with { Shards = 3 });
        world.Run(30);

        Assert.Empty(leaving.View.Slots);
    }

    static ClusterCase Importing()
    {
        var world = ClusterCase.Formed();
        world.Tell(world.Master(1), "CLUSTER", "SETSLOT", Slot, "IMPORTING", world.Master(0).View.Id);
        world.Tell(world.Master(2), "CLUSTER", "SETSLOT", Slot, "IMPORTING", world.Master(0).View.Id);
        return world;
    }

    static void Replace(ClusterCase world, ServerProcess master)
    {
        world.Wait(0.1);
        master.Kill();
        world.Delete<V1Pod>(master.Name, grace: 0);
    }
}
