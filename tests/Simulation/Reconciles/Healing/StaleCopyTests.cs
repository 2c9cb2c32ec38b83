using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>A master is cut off just as it takes over slots, and its replica is elected with copies of their keys.</summary>
public sealed class StaleCopyTests
{
    const int Slot = 100;

    [Fact]
    public void Scaling_finishes_when_a_target_is_cut_off_between_receiving_keys_and_taking_their_slots()
    {
        var world = ClusterCase.Formed(shards: 4);
        var hasMigrated = false;
        ServerProcess? target = null;
        world.Writing = () =>
        {
            var seen = world.Commands[^1];
            hasMigrated |= seen.Command.Name == "MIGRATE";
            if (hasMigrated && target is null && seen.Command.ArgumentText(3) == "NODE")
            {
                world.Isolate(target = seen.Process);
            }
        };

        world.Change(spec => spec with { Shards = 3 });
        world.RunUntil(() => target is not null);
        world.Run(20);
        world.Network.MendAll();
        world.Settle(within: 200);

        world.AssertWhole(3, 1);
        Assert.Contains(world.Events, IsDeletion);
    }

    [Fact]
    public void Writes_and_deletions_on_the_former_master_survive()
    {
        var (world, former, _) = Partitioned();
        world.Tell(former, "DEL", Key(0));
        world.Tell(former, "SET", Key(1), "newer");

        world.Settle(within: 200);

        world.AssertWhole(3, 1);
        Assert.DoesNotContain(world.Servers, server => server.View.Keys.TryGet(Key(0), out _));
        Assert.Equal(RespValue.Text("newer"), world.Ask(world.OwnerOf(Slot), new RedisCommand("GET", Key(1)))[0]);
        Assert.Contains("deleted 600 keys", Assert.Single(world.Events, IsDeletion), StringComparison.Ordinal);
        Assert.DoesNotContain(world.Events, line => line.Contains("StrayKeys", StringComparison.Ordinal));
    }

    /// <summary>
    /// The former master has kept a slot, and still imports another, which was closed on its source meanwhile. If that
    /// source has failed over, it may have lost its mark instead, and the key may be the only copy.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_import_of_the_former_master_is_deleted_unless_its_source_has_failed_over(bool hasFailedOver)
    {
        var (world, former, _) = Partitioned();
        var (source, key) = (world.Master(0), $"{SlotTags.Of(Slot + 1)}:imported");
        var info = ServerCommands.Info("replication");
        var history = hasFailedOver ? new string('a', 40) : info.Read(world.Ask(source, info)[0]).ReplicationId;
        world.Patch<V1StatefulSet>(
            "orders-0", $$"""{"metadata":{"annotations":{"slotwise.dev/departures":"0 {{history}} {{Slot + 1}}"} } }""");
        world.Tell(former, "CLUSTER", "SETSLOT", Slot + 1, "IMPORTING", source.View.Id);
        world.Ask(former, new("ASKING"), new("SET", key, "imported"));

        world.Settle(within: 200);

        world.AssertShape(3, 1);
        Assert.Equal(hasFailedOver, world.Servers.Any(server => server.View.Keys.TryGet(key, out _)));
    }

    [Fact]
    public void A_pause_of_writes_postpones_the_deletion_and_leaves_no_slot_open()
    {
        var (world, former, successor) = Partitioned();
        world.Tell(former, "DEL", Key(0));
        world.Tell(successor, "CLIENT", "PAUSE", 5000, "WRITE");

        world.Pass();

        Assert.Empty(successor.View.OpenSlots.Importing);
        Assert.True(successor.View.Keys.TryGet(Key(0), out _));
        world.Settle(within: 200);
        Assert.DoesNotContain(world.Servers, server => server.View.Keys.TryGet(Key(0), out _));
    }

    /// <summary>The successor then holds keys of its former master's slot too, but they are the only copies.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Keys_that_have_been_migrated_to_the_successor_are_kept(bool isAfterPlanning)
    {
        var (world, former, successor) = Partitioned();
        var moved = $"{Key(0)}:moved";

        world.Pass(isAfterPlanning ? BeginMove : null);
        if (!isAfterPlanning)
        {
            BeginMove();
        }

        world.Settle(within: 200);

        world.AssertWhole(3, 1);

        void BeginMove()
        {
            foreach (var (server, state, peer) in new[] { (successor, "IMPORTING", former), (former, "MIGRATING", successor) })
            {
                server.Cluster.SetSlot(new RedisCommand("CLUSTER", "SETSLOT", Slot, state, peer.View.Id), _ => { });
            }

            world.Write(successor, moved);
        }
    }

    [Fact]
    public void Copies_are_left_to_the_user_once_the_former_master_has_restarted()
    {
        var (world, former, _) = Partitioned();
        world.End(former);

        world.Run(60);

        Assert.DoesNotContain(world.Events, IsDeletion);
        Assert.Contains(world.Servers, server => server.View.Keys.TryGet(Key(0), out _));
    }

    /// <summary>Redis 8.8 does not report the slots of such keys, so they first look like copies.</summary>
    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("redis:8.8")]
    public void A_key_of_another_shard_is_kept_and_reported(string image)
    {
        var (world, _, successor) = Partitioned(image);
        var owner = world.Master(2);
        var slot = owner.View.Slots.First();
        var stray = world.NewKey(slot);
        world.Tell(successor, "CLUSTER", "SETSLOT", slot, "IMPORTING", owner.View.Id);
        world.Write(successor, stray);
        world.Tell(successor, "CLUSTER", "SETSLOT", slot, "STABLE");

        world.Run(60);

        Assert.True(successor.View.Keys.TryGet(stray, out _));
        Assert.False(successor.View.Keys.TryGet(Key(0), out _));
        Assert.Equal(("False", "StrayKeys"), (world.Condition("Ready").Status, world.Condition("Stalled").Reason));
    }

    /// <summary>The partition has ended, and the operator has not run since it began.</summary>
    static (ClusterCase World, ServerProcess Former, ServerProcess Successor) Partitioned(string? image = null)
    {
        var world = ClusterCase.Formed(change: spec => spec with { Image = image ?? spec.Image });
        var (source, former, successor) = (world.Master(0), world.Master(1), world.Replica(1));
        world.Tell(former, "CLUSTER", "SETSLOT", Slot, "IMPORTING", source.View.Id);
        world.Ask(
            former,
            [.. Enumerable.Range(0, 600).SelectMany(number => new RedisCommand[] { new("ASKING"), new("SET", Key(number), "older") })]);

        // With the highest epoch, it keeps that epoch when it takes the slot, so the election outranks it.
        world.Tell(former, "CLUSTER", "BUMPEPOCH");
        world.Wait(5);
        world.Isolate(former);
        world.Tell(former, "CLUSTER", "SETSLOT", Slot, "NODE", former.View.Id);
        world.WaitUntil(() => successor.View.IsMaster);
        world.Network.MendAll();
        world.Wait(15);
        Assert.Equal(SlotSet.Of(Slot), former.View.Slots);
        return (world, former, successor);
    }

    static string Key(int number) => $"{SlotTags.Of(Slot)}:{number}";

    static bool IsDeletion(string line) => line.Contains("StaleKeysDeleted", StringComparison.Ordinal);
}
