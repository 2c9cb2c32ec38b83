using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Law 6: two clusters never merge; and what is done if they did.</summary>
public sealed class IntruderTests
{
    [Fact]
    public void A_node_that_proved_another_cluster_is_forgotten_by_all_in_one_pass()
    {
        var world = ClusterCase.Formed();
        var foreign = Intrude(world, SlotSet.Empty);

        world.Pass();

        Assert.All(world.Servers, server => Assert.False(server.View.Knows(foreign.View.Id)));
        Assert.Contains(world.Events, entry => entry.StartsWith("Warning Intruder", StringComparison.Ordinal) && entry.Contains(foreign.Address, StringComparison.Ordinal));
        Assert.Equal("Intruder", world.Condition("Stalled").Reason);

        // Its own cluster goes on talking to us; nobody listens.
        world.Settle();
        world.Wait(10);
        world.AssertWhole(3, 1);
        Assert.Equal("False", world.Condition("Stalled").Status);
    }

    /// <summary>It came with a higher epoch and slots of its own.</summary>
    [Fact]
    public void An_intruder_that_took_slots_is_forgotten_and_the_slots_come_back()
    {
        var world = ClusterCase.Formed(keys: 0);
        var taken = SlotSet.FromRange(0, 2000);
        var foreign = Intrude(world, taken);
        Assert.False(world.Master(0).View.Slots.Overlaps(taken));

        world.Settle();

        Assert.All(world.Servers, server => Assert.False(server.View.Knows(foreign.View.Id)));
        world.AssertWhole(3, 1);
    }

    /// <summary>It took all that a shard has, so the servers of the shard follow it. They cannot log in there, and still have every key.</summary>
    [Fact]
    public void A_shard_that_follows_an_intruder_takes_its_slots_back()
    {
        var world = ClusterCase.Formed();
        var shard = world.Master(0);
        var foreign = Intrude(world, shard.View.Slots);
        Assert.Equal(foreign.View.Id, shard.View.MasterId);

        world.Settle();

        world.AssertWhole(3, 1);
    }

    /// <summary>Law 4: the silent one may still be the master, and have more.</summary>
    [Fact]
    public void A_replica_that_follows_an_intruder_takes_nothing_back_while_its_former_master_is_silent()
    {
        var world = ClusterCase.Formed();
        var (master, replica) = (world.Master(0), world.Replica(0));
        world.CutOff(master);
        Intrude(world, master.View.Slots, world.Master(1));

        world.Pass();

        Assert.False(replica.View.IsMaster);
    }

    /// <summary>Unknown is not foreign: it proves nothing, and it owns slots.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_stranger_that_owns_slots_and_proves_nothing_is_never_forgotten(bool answers)
    {
        var world = ClusterCase.Formed(keys: 0);
        var unknown = Intrude(world, SlotSet.FromRange(0, 10), configFile: "/etc/redis/redis.conf");
        if (!answers)
        {
            world.Remove(unknown);
        }

        world.Run(5);

        Assert.All(world.Servers, server => Assert.True(server.View.Knows(unknown.View.Id)));
        Assert.DoesNotContain(world.Commands, seen => seen.Command.Name == "CLUSTER FORGET");
    }

    /// <summary>Somebody else's server is where a node of ours was: its id is not the one that we know.</summary>
    [Fact]
    public void A_foreign_server_at_the_address_of_a_ghost_is_not_taken_for_it()
    {
        var world = ClusterCase.Formed(replicas: 0, change: ClusterCase.WithVolumes);
        var lost = world.Master(1);
        world.Delete<V1PersistentVolumeClaim>("data-orders-1-0");
        lost.Kill();
        world.Delete<V1Pod>("orders-1-0", grace: 0);
        world.WaitUntil(() => world.Servers.Count == 3);
        var foreign = world.StartStranger(lost.Address, busPort: 20001);

        world.Run(10);

        Assert.True(world.Master(0).View.Knows(lost.View.Id));
        Assert.Equal(1, foreign.View.KnownNodes);
        Assert.Equal("SlotsLost", world.Condition("Stalled").Reason);
    }

    /// <summary>First of all it cannot get in: every cluster gossips at a port of its own.</summary>
    [Fact]
    public void A_greeting_that_reaches_the_address_of_another_cluster_is_not_heard_there()
    {
        var world = ClusterCase.Formed();
        var foreign = world.StartStranger(busPort: 20001);
        world.Tell(world.Master(0), "CLUSTER", "MEET", foreign.Address, foreign.Setup.Port, world.Master(0).Setup.BusPort);

        world.Run(10);

        Assert.Equal(1, foreign.View.KnownNodes);
        world.AssertWhole(3, 1);
    }

    /// <summary>All pods get new addresses at once, and old ones go to another cluster's pods with the same port by accident.</summary>
    [Fact]
    public void Re_used_addresses_do_not_let_another_cluster_in()
    {
        var world = ClusterCase.Formed(change: ClusterCase.WithVolumes);
        var old = world.Servers;
        foreach (var server in old)
        {
            world.Delete<V1Pod>(server.Name);
        }

        world.WaitUntil(() => old.All(server => !server.IsRunning));
        var foreigners = old.Select(server => world.StartStranger(server.Address, password: "theirs")).ToList();
        world.Settle();

        Assert.All(foreigners, foreign => Assert.Equal(1, foreign.View.KnownNodes));
        world.AssertWhole(3, 1);
    }

    /// <summary>A server of another cluster that takes slots gets into the gossip; nobody of ours can copy it.</summary>
    static ServerProcess Intrude(ClusterCase world, SlotSet slots, ServerProcess? by = null, string configFile = "/run/slotwise/another-cluster/another-pod/redis.conf")
    {
        var foreign = world.StartStranger(configFile: configFile, password: "of-another-cluster");
        if (!slots.IsEmpty)
        {
            world.Tell(foreign, "CLUSTER", "SET-CONFIG-EPOCH", 99);
            world.Tell(foreign, "CLUSTER", "ADDSLOTSRANGE", slots.First(), slots.First() + slots.Count - 1);
        }

        world.Tell(foreign, "CLUSTER", "MEET", (by ?? world.Master(0)).Address, foreign.Setup.Port, foreign.Setup.BusPort);
        world.WaitUntil(() => world.Servers.Where(server => world.Network.Reaches(server.Address, foreign.Address)).All(server => server.View.Knows(foreign.View.Id) && server.View.SlotsOf(foreign.View.Id) == slots));
        return foreign;
    }
}
