using System.Globalization;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Commands;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>What cannot or must not be done is said with what to do about it, and the cluster goes on serving untouched.</summary>
public sealed class RefusalTests
{
    const int Slot = 16000;

    [Fact]
    public void A_shard_is_not_drained_into_servers_that_are_too_small_for_it()
    {
        var world = Tight();
        world.Change(spec => spec with { Shards = 2 });

        world.Run(10);

        Assert.DoesNotContain(world.Commands, seen => seen.Command.Name == "CLUSTER SETSLOT");
        Assert.Equal("InsufficientMemory", world.Condition("Stalled").Reason);
        var message = world.Condition("Stalled").Message!;
        Assert.Contains($"{world.Master(0).Name} has room for 0 B (it uses", message, StringComparison.Ordinal);
        Assert.Contains("10 % are kept free", message, StringComparison.Ordinal);
        Assert.Contains("come from shard 2 need about", message, StringComparison.Ordinal);
        Assert.Contains("kubectl annotate rediscluster.redis.slotwise.dev orders -n default slotwise.dev/allow-eviction=true", message, StringComparison.Ordinal);
        Assert.Equal("16384/16384", world.Status.Slots);
        world.AssertWhole(3, 1);
    }

    [Fact]
    public void The_user_may_accept_that_keys_are_evicted()
    {
        var world = Tight();
        world.Change(spec => spec with { Shards = 2 });
        world.Run(5);

        world.Annotate(RedisClusterAnnotations.AllowEviction.Name, "true");
        world.Settle();

        world.AssertShape(2, 1);
    }

    [Fact]
    public void A_drain_that_was_refused_can_be_taken_back()
    {
        var world = Tight();
        world.Change(spec => spec with { Shards = 2 });
        world.Run(5);

        world.Change(spec => spec with { Shards = 3 });
        world.Settle();

        world.AssertShape(3, 1);
        Assert.Equal("False", world.Condition("Stalled").Status);
    }

    /// <summary>A new shard with room is filled although an old one has none.</summary>
    [Fact]
    public void Growing_relieves_full_servers()
    {
        var world = Tight();

        world.Change(spec => spec with { Shards = 4 });
        world.Settle();

        world.AssertShape(4, 1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nothing_moves_while_a_member_is_missing(bool isMaster)
    {
        var world = ClusterCase.Formed();
        var missing = isMaster ? world.Master(0) : world.Replica(1);
        world.Hide(missing);
        var before = world.Servers.Select(server => server.View.Slots).ToList();

        world.Change(spec => spec with { Shards = 2 });
        world.Run(10);

        Assert.Equal(before, world.Servers.Select(server => server.View.Slots));
        Assert.Equal(3, world.Caches.StatefulSets.List().Count);
        Assert.Contains(missing.Name, world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Network.MendAll();
        world.Settle();
        world.AssertShape(2, 1);
    }

    [Fact]
    public void Slots_wait_for_a_member_and_the_condition_says_so()
    {
        var world = ClusterCase.Formed();
        var missing = world.Replica(1);
        world.Hide(missing);

        world.Change(spec => spec with { Shards = 4 });
        world.Run(20);

        var message = world.Condition("Reconciling").Message!;
        Assert.Contains($"4096 slots are waiting to move: {missing.Name}", message, StringComparison.Ordinal);
        Assert.Contains("set spec.shards back to its previous value", message, StringComparison.Ordinal);
    }

    /// <summary>Pods that no host has room for.</summary>
    [Fact]
    public void Pods_that_cannot_run_leave_the_cluster_as_it_is()
    {
        var world = ClusterCase.Formed(hosts: 2, change: spec => spec with { Scheduling = new RedisClusterScheduling { Hosts = Spread.Required } });
        var (servers, commands) = (world.Servers, world.Commands.Count);

        world.Change(spec => spec with { ReplicasPerShard = 2 });
        world.Run(10);

        Assert.Equal(servers, world.Servers);
        Assert.Equal(commands, world.Commands.Count);
        Assert.Equal("False", world.Condition("Ready").Status);
        Assert.Contains("didn't match pod anti-affinity rules. spec.scheduling.hosts is Required", world.Condition("Ready").Message, StringComparison.Ordinal);
        Assert.Equal("16384/16384", world.Status.Slots);
        world.Change(spec => spec with { ReplicasPerShard = 1 });
        world.Settle();
        world.AssertShape(3, 1);
    }

    [Fact]
    public void A_new_shard_that_cannot_run_is_taken_back()
    {
        var world = ClusterCase.Formed();
        world.Cordon();
        world.Change(spec => spec with { Shards = 4 });
        world.Run(5);

        world.Change(spec => spec with { Shards = 3 });
        world.Settle();

        world.AssertShape(3, 1);
    }

    /// <summary>Law 1: an emptied shard in which keys turn up is not removed.</summary>
    [Fact]
    public void A_shard_with_keys_is_never_removed()
    {
        var world = ClusterCase.Formed(shards: 4, replicas: 0);
        var (last, first) = (world.Server("orders-3-0"), world.Server("orders-0-0"));
        var slot = last.View.Slots.First();
        world.Change(spec => spec with { Shards = 3 });
        world.RunUntil(() => last.View.Slots.IsEmpty);

        // Written by somebody who goes round the rules.
        var key = world.NewKey(slot);
        world.Tell(last, "CLUSTER", "SETSLOT", slot, "IMPORTING", first.View.Id);
        Assert.All(world.Ask(last, new RedisCommand("ASKING"), new RedisCommand("SET", key, "stray")), reply => Assert.False(reply.IsError));
        world.Tell(last, "CLUSTER", "SETSLOT", slot, "STABLE");
        world.Run(20);

        Assert.True(last.IsRunning && last.View.Keys.TryGet(key, out _));
        Assert.Equal("UnexpectedKeys", world.Condition("Stalled").Reason);
        Assert.Contains("shard 3 is not removed", world.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    /// <summary>Law 9: it may hold keys that nobody sees.</summary>
    [Fact]
    public void A_shard_is_not_removed_while_one_of_its_servers_is_silent()
    {
        var world = ClusterCase.Formed(shards: 4);
        var silent = world.Replica(3);
        world.Hide(silent);
        world.Change(spec => spec with { Shards = 3 });

        world.Run(30);

        Assert.True(silent.IsRunning);
        Assert.Contains($"{silent.Name} confirms that it is empty", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Network.MendAll();
        world.Settle();
        world.AssertShape(3, 1);
    }

    /// <summary>What only the user can decide about one slot holds up none of the others, neither when its servers fill a shard nor when one is emptied.</summary>
    [Theory]
    [InlineData(4, "redis:7.0")]
    [InlineData(2, "redis:7.0")]
    [InlineData(2, "valkey:9.0")]
    public void A_conflict_of_keys_holds_up_its_own_slot_alone(int shards, string image)
    {
        var world = Opened(image);
        var (source, target) = (world.Master(2), world.Master(1));
        var key = source.View.Keys.KeysIn(Slot, 1).Single();
        Assert.All(world.Ask(target, new RedisCommand("ASKING"), new RedisCommand("SET", key, "another")), reply => Assert.False(reply.IsError));

        world.Change(spec => spec with { Shards = shards });
        world.Run(60);

        Assert.Equal("KeyConflict", world.Condition("Stalled").Reason);
        Assert.True(source.View.Slots.Contains(Slot));
        Assert.Equal((SlotSet.Of(Slot), SlotSet.Of(Slot)), (source.View.OpenSlots.Migrating, target.View.OpenSlots.Importing));
        Assert.True(source.View.Keys.TryGet(key, out var one) && target.View.Keys.TryGet(key, out var other) && one != other);
        Assert.Equal(shards == 2 ? 1 : 4096, source.View.Slots.Count);
        Assert.All(Enumerable.Range(0, 2), shard => Assert.InRange(world.Master(shard).View.Slots.Count, (SlotSet.SlotCount / shards) - 1, SlotSet.SlotCount / shards));

        // The user decides.
        world.Ask(target, new RedisCommand("ASKING"), new RedisCommand("DEL", key));
        world.Settle();
        world.AssertShape(shards, 1);
    }

    /// <summary>Clients are sent to and fro for slots that are open: where one cannot be moved because of the servers, no pass opens more of them.</summary>
    [Fact]
    public void Servers_that_cannot_reach_each_other_open_no_more_slots()
    {
        var world = Opened("redis:7.0");
        var (source, target) = (world.Master(2), world.Master(1));
        world.Network.Cut(source.Address, target.Address);

        world.Change(spec => spec with { Shards = 2 });
        world.Run(60);

        Assert.Equal((SlotSet.Of(Slot), SlotSet.Of(Slot)), (source.View.OpenSlots.Migrating, target.View.OpenSlots.Importing));
        Assert.Equal(SlotSet.SlotCount / 2, world.Master(0).View.Slots.Count);

        world.Network.MendAll();
        world.Settle();
        world.AssertShape(2, 1);
    }

    /// <summary>A cluster that makes one move at a time, with a key in a slot that shard 2 has begun to give to shard 1.</summary>
    static ClusterCase Opened(string image)
    {
        var world = ClusterCase.Formed(change: spec => spec with { Image = image, Rebalance = spec.Rebalance with { MaxParallelMoves = 1 } });
        world.Write(world.Master(2), world.NewKey(Slot));
        world.Tell(world.Master(1), "CLUSTER", "SETSLOT", Slot, "IMPORTING", world.Master(2).View.Id);
        world.Tell(world.Master(2), "CLUSTER", "SETSLOT", Slot, "MIGRATING", world.Master(1).View.Id);
        return world;
    }

    /// <summary>Servers that hold as much as each other, and may hold a tenth more.</summary>
    static ClusterCase Tight()
    {
        var world = ClusterCase.Formed(keys: 0);
        foreach (var master in world.Servers.Where(server => server.View.IsMaster))
        {
            world.Write(master, [.. master.View.Slots.Where((_, index) => index % 100 == 0).Take(50).Select(world.NewKey)]);
        }

        world.Enlarge(200_000);
        var limit = world.Servers.Min(ServerMemory.Used) * 11 / 10;
        world.Change(spec => spec with { Config = new SortedDictionary<string, IntOrString>(spec.Config.ToDictionary(), StringComparer.Ordinal) { ["maxmemory"] = limit.ToString(CultureInfo.InvariantCulture), ["maxmemory-policy"] = "allkeys-lru" } });
        world.Settle();
        return world;
    }
}
