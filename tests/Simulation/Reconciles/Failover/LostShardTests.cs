using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>Shards of which nothing is left, and whole clusters.</summary>
public sealed class LostShardTests
{
    [Fact]
    public void A_shard_whose_volumes_are_gone_is_left_to_the_user_by_default()
    {
        var world = ClusterCase.Formed(change: ClusterCase.WithVolumes);
        var slots = world.Master(1).View.Slots;
        DeleteSecondShard(world);

        world.Run(10);
        world.Wait(60);
        world.Run(2);

        Assert.Equal("SlotsLost", world.Condition("Stalled").Reason);
        Assert.Contains(
            $"slotwise restore orders -n default --id before-loss --slots {slots}", world.Condition("Stalled").Message);
        Assert.Contains("spec.recovery.lostSlots to Reassign", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.All(world.Servers, server => Assert.False(server.View.Slots.Overlaps(slots)));
    }

    /// <summary>Without volumes there is nothing that waiting could bring back.</summary>
    [Theory]
    [InlineData(true, LostSlotsPolicy.Reassign)]
    [InlineData(false, LostSlotsPolicy.Manual)]
    [InlineData(false, LostSlotsPolicy.Reassign)]
    public void Its_slots_are_served_empty_where_the_user_has_it_so_and_without_volumes(bool hasVolumes, LostSlotsPolicy policy)
    {
        var world = ClusterCase.Formed(change: spec => (hasVolumes ? ClusterCase.WithVolumes(spec) : spec) with { Recovery = new RedisClusterRecovery { LostSlots = policy } });
        var slots = world.Master(1).View.Slots;
        DeleteSecondShard(world);

        world.Settle();

        Assert.Equal(slots, world.Master(1).View.Slots);
        Assert.Contains(world.Events, line => line.StartsWith($"Warning SlotsReassigned: {world.Master(1).Name} was given slots {slots} empty", StringComparison.Ordinal));
        Assert.Equal(slots, world.Caches.Secrets.List()
            .Select(KeyLossAnnotation.Of).OfType<KeyLossAnnotation>().Single().Lost?.Slots);
        world.Forget(slots);
        world.AssertWhole(3, 1);
    }

    /// <summary>Its keys are on its volumes, as good as ever.</summary>
    [Fact]
    public void They_are_not_when_somebody_stopped_the_shard_by_hand()
    {
        var world = ClusterCase.Formed(replicas: 0, change: spec => ClusterCase.WithVolumes(spec) with { Recovery = new RedisClusterRecovery { LostSlots = LostSlotsPolicy.Reassign } });
        Stop(world, shard: 1);

        world.Change(spec => spec with { Paused = false });
        world.Settle();

        Assert.DoesNotContain(world.Events, line => line.Contains("SlotsReassigned", StringComparison.Ordinal));
        world.AssertWhole(3, 0);
    }

    /// <summary>It was to be removed, and its slots can only be moved while it runs.</summary>
    [Fact]
    public void One_that_was_stopped_by_hand_before_it_was_empty_runs_again_until_it_is()
    {
        var world = ClusterCase.Formed(replicas: 0, change: ClusterCase.WithVolumes);
        Stop(world, shard: 2);

        world.Change(spec => spec with { Paused = false, Shards = 2 });
        world.Settle();

        world.AssertWhole(2, 0);
    }

    /// <summary>Its old processes may live, with all its keys, on hosts that nobody reaches.</summary>
    [Fact]
    public void They_are_not_while_the_keys_may_be_on_a_host_that_is_silent()
    {
        var world = ClusterCase.Formed(hosts: 6, change: spec => spec with { Recovery = new RedisClusterRecovery { LostSlots = LostSlotsPolicy.Reassign } });
        var (master, slots) = (world.Master(1), world.Master(1).View.Slots);
        var host = world.HostOf(master.Name);
        world.CutOff(host);
        DeleteSecondShard(world);

        world.Run(10);
        world.Wait(150);
        world.Run(2);
        Assert.All(world.Servers.Where(server => server != master), server => Assert.False(server.View.Slots.Overlaps(slots)));
        Assert.Contains($"their keys may be with {master.Name}", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        host.TurnOff();
        world.Delete<V1Node>(host.Name);
        world.Settle();

        Assert.Equal(slots, world.Master(1).View.Slots);
    }

    [Fact]
    public void They_are_not_while_a_replica_lives()
    {
        var world = ClusterCase.Formed(change: spec => spec with { Recovery = new RedisClusterRecovery { LostSlots = LostSlotsPolicy.Reassign } });
        var replica = world.Replica(1);
        world.HoldSync(replica);
        world.Run(2);
        world.Wait(600);
        world.Delete<V1Pod>(world.Master(1).Name, grace: 0);

        world.Settle();

        Assert.Equal(replica, world.Master(1));
        Assert.DoesNotContain(world.Events, line => line.Contains("SlotsReassigned", StringComparison.Ordinal));
        world.AssertWhole(3, 1);
    }

    /// <summary>Nothing is left that waiting could bring back, so nobody is asked; whether the operator dies at every write or not (law 8).</summary>
    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(2, 1, false)]
    [InlineData(2, 1, true)]
    [InlineData(3, 1, false)]
    public void A_cluster_in_memory_of_which_all_pods_were_deleted_starts_anew(int shards, int replicas, bool dies)
    {
        var world = ClusterCase.Formed(shards, replicas);
        DeleteAll(world);
        if (dies)
        {
            world.CrashAtEveryWrite();
        }

        world.Settle();

        Assert.True(dies || world.Events.Any(line => line.StartsWith("Warning SlotsReassigned:", StringComparison.Ordinal)));
        world.Forget(SlotSet.Full);
        world.AssertWhole(shards, replicas);
    }

    [Fact]
    public void It_does_not_while_a_host_with_an_old_process_is_silent()
    {
        var world = ClusterCase.Formed();
        var master = world.Master(0);
        world.CutOff(world.HostOf(master.Name));
        world.Wait(50);
        DeleteAll(world);

        world.Run(10);
        world.Wait(150);
        world.Run(2);
        Assert.DoesNotContain(world.Events, line => line.Contains("SlotsReassigned", StringComparison.Ordinal));
        Assert.Contains("their keys may be with ", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Network.MendAll();
        world.Settle();

        world.Forget(SlotSet.Full);
        world.AssertWhole(3, 1);
    }

    /// <summary>The replica's host is gone for good while the master, restarted without its keys, waits for it.</summary>
    [Fact]
    public void A_server_at_its_gate_is_let_in_when_nobody_is_left_who_has_its_keys()
    {
        var world = ClusterCase.Formed(hosts: 6);
        var (master, slots) = (world.Master(0), world.Master(0).View.Slots);
        var host = world.HostOf(world.Replica(0).Name);
        host.TurnOff();
        world.End(master);

        world.Run(60);
        Assert.Null(Permission());
        world.Vouch(host);
        world.RunUntil(() => Permission() is not null);

        Assert.Equal(master.View.Id.ToString(), Permission());
        world.Settle();
        world.Forget(slots);
        world.AssertWhole(3, 1);
        Assert.Null(Permission());

        string? Permission() => world.Pod(master.Name).Metadata.Annotations?.GetValueOrDefault("slotwise.dev/start-empty");
    }

    /// <summary>Ends its pods, and its volumes if it has any.</summary>
    static void DeleteSecondShard(ClusterCase world)
    {
        foreach (var claim in world.Caches.Claims.List().Select(claim => claim.Metadata.Name!).Where(claim => claim.StartsWith("data-orders-1-", StringComparison.Ordinal)).ToList())
        {
            world.Delete<V1PersistentVolumeClaim>(claim);
        }

        foreach (var pod in (string[])["orders-1-0", "orders-1-1"])
        {
            world.Delete<V1Pod>(pod, grace: 0);
        }
    }

    static void DeleteAll(ClusterCase world)
    {
        foreach (var pod in world.Caches.Pods.List().ToList())
        {
            world.Delete<V1Pod>(pod.Metadata.Name!, grace: 0);
        }
    }

    /// <summary>Somebody pauses the operator and has a shard no pod.</summary>
    static void Stop(ClusterCase world, int shard)
    {
        world.Change(spec => spec with { Paused = true });
        world.Patch<V1StatefulSet>($"orders-{shard}", """{"spec":{"replicas":0}}""");
        world.WaitUntil(() => world.Caches.Pods.List().All(pod => pod.Metadata.Name != $"orders-{shard}-0"), within: 120);
    }
}
