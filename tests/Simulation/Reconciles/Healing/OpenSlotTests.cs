using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Slots that a move left open.</summary>
public sealed class OpenSlotTests
{
    const int Slot = 100;

    /// <summary>Every combination of marks on owner, target and a third one, with keys or without on each. Keys get only to who owns a slot or imports it.</summary>
    public static TheoryData<bool, bool, bool, bool, bool, bool> Combinations()
    {
        var data = new TheoryData<bool, bool, bool, bool, bool, bool>();
        for (var bits = 1; bits < 64; bits++)
        {
            bool Has(int bit) => (bits & bit) != 0;
            if (bits % 8 != 0 && (Has(2) || !Has(16)) && (Has(4) || !Has(32)))
            {
                data.Add(Has(1), Has(2), Has(4), Has(8), Has(16), Has(32));
            }
        }

        return data;
    }

    [Theory]
    [MemberData(nameof(Combinations))]
    public void Every_half_of_a_move_is_finished_or_closed(bool migrating, bool importing, bool thirdImporting, bool keyAtOwner, bool keyAtTarget, bool keyAtThird)
    {
        var world = ClusterCase.Formed(replicas: 0);
        var (owner, target, third) = (world.Master(0), world.Master(1), world.Master(2));
        if (keyAtOwner)
        {
            world.Write(owner, world.NewKey(Slot));
        }

        if (migrating)
        {
            world.Tell(owner, "CLUSTER", "SETSLOT", Slot, "MIGRATING", target.View.Id);
        }

        foreach (var (server, isOpen, hasKey) in new[] { (target, importing, keyAtTarget), (third, thirdImporting, keyAtThird) })
        {
            if (isOpen)
            {
                world.Tell(server, "CLUSTER", "SETSLOT", Slot, "IMPORTING", owner.View.Id);
            }

            if (hasKey)
            {
                world.Write(server, world.NewKey(Slot));
            }
        }

        if (keyAtTarget && keyAtThird)
        {
            world.Run(10);
            world.AssertNoKeyLost();
            Assert.Equal("SlotConflict", world.Condition("Stalled").Reason);
            Assert.Contains("100", world.Condition("Stalled").Message, StringComparison.Ordinal);
            return;
        }

        world.Settle();

        world.AssertWhole(3, 0);
    }

    [Fact]
    public void Thousands_of_open_slots_are_closed_in_one_pass()
    {
        var world = ClusterCase.Formed(replicas: 0);
        var owner = world.Master(0);
        world.Ask(owner, [.. owner.View.Slots.Take(4000).Select(slot => new RedisCommand("CLUSTER", "SETSLOT", slot, "MIGRATING", world.Master(1).View.Id))]);
        Assert.Equal(4000, owner.View.OpenSlots.Migrating.Count);

        world.Pass();

        Assert.True(owner.View.OpenSlots.Migrating.IsEmpty);
    }

    /// <summary>The shard of the target or of the source failed over in the middle: its new master has the keys, or the slot, and knows of no move.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void A_move_in_which_a_side_failed_over_is_finished_with_its_successor(int shard)
    {
        var world = ClusterCase.Formed();
        Open(world);
        world.Write(world.Master(1), world.NewKey(Slot));
        world.Wait(0.1);
        FailOver(world, shard);

        world.Settle();

        world.AssertWhole(3, 1);
        Assert.True(world.Master(1).View.Slots.Contains(Slot));
    }

    /// <summary>Law 9: while the owner is silent nobody knows what it says of the slot.</summary>
    [Fact]
    public void Nothing_is_closed_while_the_owner_is_silent()
    {
        var world = ClusterCase.Formed();
        Open(world);
        world.Hide(world.Master(0));

        world.Run(10);

        Assert.True(world.Master(1).View.OpenSlots.Importing.Contains(Slot));
        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }

    /// <summary>Law 9: the target may have been given keys, so its clients are still sent to it; its replica, once elected, has them and knows of no move.</summary>
    [Fact]
    public void A_slot_stays_open_while_its_target_is_silent()
    {
        var world = ClusterCase.Formed();
        var (owner, target) = (world.Master(0), world.Master(1));
        world.Write(owner, world.NewKey(Slot));
        Open(world);
        world.Write(target, world.NewKey(Slot));
        world.Wait(0.1);
        world.CutOff(target);

        world.Run(4);

        Assert.True(owner.View.OpenSlots.Migrating.Contains(Slot));
        Assert.Contains(
            $"server {target.View.Id} did not report",
            world.Condition("Reconciling").Message,
            StringComparison.Ordinal);

        // The successor has no replica, so the slot waits until its former master has been silent for five minutes.
        world.Run(20);
        Assert.True(owner.View.Slots.Contains(Slot));
        world.Wait(300);
        world.RunUntil(() => !owner.View.Slots.Contains(Slot));
        Assert.NotEqual(target, world.Master(1));
        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }

    /// <summary>Redis elects no replica of a master without slots, though it has the keys that have moved.</summary>
    [Theory]
    [InlineData(1, false, false)]
    [InlineData(1, false, true)]
    [InlineData(1, true, false)]
    [InlineData(2, true, true)]
    [InlineData(2, false, false)]
    public void The_replica_of_a_target_that_never_owned_a_slot_takes_over(int replicas, bool volumes, bool isDeleted)
    {
        var world = ClusterCase.Formed(3, replicas, volumes ? ClusterCase.WithVolumes : null);
        world.Change(spec => spec with { Shards = 4, Rebalance = new RedisClusterRebalance { Mode = RebalanceMode.Manual } });
        world.Settle();
        var replica = world.Replica(3);
        var target = world.Servers.Single(server => server.View.Id == replica.View.MasterId);
        Assert.True(target.View.Slots.IsEmpty);
        Open(world, target);
        world.Write(target, world.NewKey(Slot));
        world.Wait(0.1);
        target.Kill();
        if (isDeleted)
        {
            world.Delete<V1Pod>(target.Name, grace: 0);
        }

        world.Run(isDeleted ? 200 : 30);

        Assert.True(world.Condition("Ready").Status == "True", world.Condition("Ready").Message);
        world.AssertServed();
    }

    /// <summary>Whatever a replaced master comes back with is discarded, so nobody has to wait for its pod.</summary>
    [Fact]
    public void A_slot_without_keys_is_closed_when_its_silent_target_was_replaced()
    {
        var world = ClusterCase.Formed();
        var (owner, target) = (world.Master(0), world.Master(1));
        Open(world);
        world.CutOff(target);

        world.RunUntil(() => owner.View.OpenSlots.Migrating.IsEmpty, within: 30);

        Assert.NotEqual(target, world.Master(1));
        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }

    static void Open(ClusterCase world, ServerProcess? to = null)
    {
        var (source, target) = (world.Master(0), to ?? world.Master(1));
        world.Tell(target, "CLUSTER", "SETSLOT", Slot, "IMPORTING", source.View.Id);
        world.Tell(source, "CLUSTER", "SETSLOT", Slot, "MIGRATING", target.View.Id);
    }

    static void FailOver(ClusterCase world, int shard)
    {
        var replica = world.Replica(shard);
        world.Tell(replica, "CLUSTER", "FAILOVER");
        world.WaitUntil(() => world.Master(shard) == replica);
    }
}
