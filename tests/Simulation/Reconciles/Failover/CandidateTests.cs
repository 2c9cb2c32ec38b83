using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>Which replica takes the place of a master that is gone, and which must not: it would lose what others have.</summary>
public sealed class CandidateTests
{
    /// <summary>While the process of a pod that is gone is still being ended, its replica hears from it: it is not replaced over that.</summary>
    [Fact]
    public void Nobody_is_promoted_who_still_hears_from_the_master()
    {
        var world = ClusterCase.Formed();
        var replica = world.Replica(0);
        world.Delete<V1Pod>(world.Master(0).Name, grace: 0);

        world.Pass();

        Assert.Empty(world.Failovers);
        Assert.Contains($"{replica.Name} is still connected to it", world.Condition("Reconciling").Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_replica_with_most_of_the_data_is_promoted()
    {
        var world = ClusterCase.Formed(replicas: 2);
        var (master, lagging) = (world.Master(0), world.Replica(0));
        world.Network.Cut(master.Address, lagging.Address);
        world.Write(master, world.NewKey(master.View.Slots.First()));
        world.Wait(0.1);
        master.Kill();

        world.RunUntil(() => world.Failovers.Any());

        Assert.NotEqual(lagging, Asked(world));
    }

    [Fact]
    public void A_replica_that_is_being_deleted_is_passed_over()
    {
        var world = ClusterCase.Formed(replicas: 2);
        var leaving = world.Replica(0);
        world.Master(0).Kill();
        world.Delete<V1Pod>(leaving.Name);

        world.RunUntil(() => world.Failovers.Any());

        Assert.NotEqual(leaving, Asked(world));
    }

    /// <summary>Law 5: what a replica read from its own disk may be of long ago.</summary>
    [Fact]
    public void A_replica_that_was_never_in_sync_since_it_started_is_not_promoted()
    {
        var (world, master, replica) = Restarted();
        world.Cordon();
        world.Delete<V1Pod>(master, grace: 0);

        world.Run(20);

        Assert.Empty(world.Failovers);
        Assert.Equal("StaleReplica", world.Condition("Stalled").Reason);
        Assert.Contains($"{master} has the keys, but the pod does not start", world.Condition("Stalled").Message);
        Assert.DoesNotContain("TAKEOVER", world.Condition("Ready").Message);

        world.Delete<V1PersistentVolumeClaim>($"data-{master}");
        world.Run(5);

        Assert.Empty(world.Failovers);
        Assert.Contains(
            $"kubectl exec -n default {replica} -c redis -- redis-cli CLUSTER FAILOVER TAKEOVER",
            world.Condition("Stalled").Message);
    }

    [Fact]
    public void A_takeover_is_advised_once_the_master_has_not_started_for_ten_minutes()
    {
        var (world, master, _) = Restarted();
        world.LongestPause = 10;
        world.Cordon();
        world.Delete<V1Pod>(master, grace: 0);

        world.Run(620);

        Assert.Contains("CLUSTER FAILOVER TAKEOVER", world.Condition("Stalled").Message);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void No_takeover_is_advised_while_a_cluster_starts_on_its_kept_volumes(int shards)
    {
        var world = ClusterCase.Formed(shards, change: ClusterCase.WithVolumes);
        var master = world.Master(0).Name;
        world.Delete<RedisCluster>(ClusterCase.Key.Name, "Background");
        world.WaitUntil(() => world.Caches.Pods.List().Count == 0, within: 180);
        world.Create(ClusterCase.NewCluster(shards, change: ClusterCase.WithVolumes));
        var messages = new List<string?>();
        world.Kubernetes.Caches.Clusters.AddHandler((_, after) =>
            messages.AddRange(after?.Status?.Conditions.Select(condition => condition.Message) ?? []));

        // The master's pod runs, but the operator gets no answer from it yet.
        world.RunUntil(() => world.Servers.Any(server => server.Name == master));
        world.CutOff(world.Server(master));
        world.Run(10);
        world.Network.MendAll();
        world.Settle();

        Assert.DoesNotContain(messages, message => message?.Contains("TAKEOVER", StringComparison.Ordinal) == true);
        world.AssertWhole(shards, 1);
    }

    /// <summary>What is about to be over by itself is nobody's decision, and wakes nobody up.</summary>
    [Fact]
    public void A_master_that_is_being_started_on_its_volume_is_waited_for_where_no_replica_can_replace_it()
    {
        var (world, master, _) = Restarted();
        world.Delete<V1Pod>(master, grace: 0);

        world.RunUntil(() => world.Condition("Reconciling").Reason == "AwaitingMaster");
        Assert.Equal("False", world.Condition("Stalled").Status);
        world.Network.MendAll();
        world.Settle();

        Assert.Empty(world.Failovers);
        world.AssertWhole(3, 1);
    }

    /// <summary>Its connection broke before its master ended: nothing but what the master told on the bus says how much is missing.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_that_lacks_what_its_master_told_of_gives_way_to_its_volume_alone(bool hasVolumes)
    {
        var world = ClusterCase.Formed(change: spec => Patient(hasVolumes ? ClusterCase.WithVolumes(spec) : spec));
        var (master, replica) = (world.Master(0), world.Replica(0));
        Outrun(world, master, replica);
        master.Kill();

        world.RunUntil(() => world.Failovers.Any() || world.Condition("Reconciling").Reason == "AwaitingMaster");

        Assert.Equal(hasVolumes ? [] : ["FORCE"], world.Failovers);
        if (hasVolumes)
        {
            Assert.Contains($"{replica.Name} lacks the last ", world.Condition("Reconciling").Message, StringComparison.Ordinal);
            Assert.DoesNotContain("TAKEOVER", world.Condition("Reconciling").Message);
        }
    }

    /// <summary>It comes back with all that it had as soon as its last pod is gone.</summary>
    [Fact]
    public void So_it_does_while_the_pod_of_its_master_is_being_deleted()
    {
        var world = ClusterCase.Formed(change: spec => Patient(ClusterCase.WithVolumes(spec)));
        var (master, replica) = (world.Master(0), world.Replica(0));
        Outrun(world, master, replica);
        world.Delete<V1Pod>(master.Name, grace: 2);

        world.RunUntil(() => world.Servers.Any(server => server.Name == master.Name && server != master));
        world.HoldSync(replica, isHeld: false);
        world.Settle();

        Assert.Empty(world.Failovers);
        world.AssertWhole(3, 1);
    }

    /// <summary>Nobody votes in an epoch a second time, so it would stand in vain, and not be asked again for long.</summary>
    [Fact]
    public void A_replica_that_has_not_heard_of_the_last_election_is_not_asked_yet()
    {
        var world = ClusterCase.Formed();
        world.Master(0).Kill();
        world.Tell(world.Servers.First(server => server.View is { IsMaster: true, ConfigEpoch: var epoch } && epoch < server.View.CurrentEpoch), "CLUSTER", "BUMPEPOCH");

        world.Pass();
        Assert.Empty(world.Failovers);
        world.RunUntil(() => world.Failovers.Any());

        Assert.Equal(["FORCE"], world.Failovers);
    }

    /// <summary>It would claim them, and their new owner would delete their keys.</summary>
    [Fact]
    public void A_replica_that_was_just_started_is_not_promoted_before_it_has_heard_which_slots_moved_away()
    {
        var world = ClusterCase.Formed(shards: 2);
        var (master, other, replica) = (world.Master(0), world.Master(1), world.Replica(0).Name);
        world.Network.Cut(world.Replica(0).Address, other.Address);
        world.GiveAway(master, other, SlotSet.Of([.. master.View.Slots.Take(20)]));
        world.Replica(0).Kill();
        world.WaitUntil(() => world.Servers.Any(server => server.Name == replica && server.View.IsInSync));
        world.End(master);

        world.Pass();
        Assert.Empty(world.Failovers);
        Assert.Contains($"{replica} was started a moment ago and does not know yet which slots {other.Name} owns", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Network.MendAll();
        world.Settle();

        Assert.Equal(["TAKEOVER"], world.Failovers);
        world.AssertWhole(2, 1);
    }

    /// <summary>The master served on for long after the replica had lost it.</summary>
    [Fact]
    public void A_replica_that_lost_its_master_long_before_its_end_is_not_promoted()
    {
        var world = ClusterCase.Formed(change: ClusterCase.WithVolumes);
        var master = world.Master(0);
        world.HoldSync(world.Replica(0));
        world.Run(2);
        world.Wait(600);
        world.Cordon();
        world.Delete<V1Pod>(master.Name, grace: 0);

        world.Run(20);

        Assert.Empty(world.Failovers);
        Assert.Equal("StaleReplica", world.Condition("Stalled").Reason);
    }

    /// <summary>The keys of the master ended with it.</summary>
    [Fact]
    public void Without_volumes_the_best_copy_that_is_left_is_served()
    {
        var world = ClusterCase.Formed(replicas: 2);
        var master = world.Master(0);
        foreach (var replica in world.Servers.Where(server => server.View.MasterId == master.View.Id))
        {
            world.HoldSync(replica);
        }

        world.Run(2);
        world.Wait(600);
        master.Kill();

        world.RunUntil(() => world.Failovers.Any());

        Assert.Equal(["TAKEOVER"], world.Failovers);
        Assert.Contains(world.Events, line => line.StartsWith($"Warning Promoted: asked {Asked(world).Name} to replace {master.Name}", StringComparison.Ordinal));
    }

    /// <summary>The operator was away meanwhile.</summary>
    [Fact]
    public void A_replica_that_lost_its_master_by_its_end_is_promoted_however_long_ago_that_was()
    {
        var world = ClusterCase.Formed(shards: 2);
        world.Master(0).Kill();
        world.Wait(600);

        world.Settle();

        Assert.Equal(["TAKEOVER"], world.Failovers);
        world.AssertWhole(2, 1);
    }

    static ServerProcess Asked(ClusterCase world) => world.Commands.Single(seen => seen.Command.Name == "CLUSTER FAILOVER").Process;

    /// <summary>With servers that do not elect anybody while a pod is made anew.</summary>
    static RedisClusterSpec Patient(RedisClusterSpec spec) => spec with { Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) { ["cluster-node-timeout"] = 15000 } };

    /// <summary>A master writes something that its replica does not get, and tells of it.</summary>
    static void Outrun(ClusterCase world, ServerProcess master, ServerProcess replica)
    {
        world.HoldSync(replica);
        world.Write(master, world.NewKey(master.View.Slots.First()));
        world.Wait(8);
    }

    /// <summary>A replica that was started again on its volume and does not reach its master.</summary>
    static (ClusterCase World, string Master, string Replica) Restarted()
    {
        var world = ClusterCase.Formed(change: spec => Patient(ClusterCase.WithVolumes(spec)));
        var (master, replica) = (world.Master(0), world.Replica(0));
        world.Network.Cut(master.Address, replica.Address);
        world.End(replica);
        world.WaitUntil(() => world.Servers.Any(server => server.Name == replica.Name && !server.View.IsLoading));
        return (world, master.Name, replica.Name);
    }
}
