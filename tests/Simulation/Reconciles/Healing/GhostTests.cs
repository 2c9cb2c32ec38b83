using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Node ids that no pod has any more.</summary>
public sealed class GhostTests
{
    [Fact]
    public void The_id_of_a_replaced_pod_is_forgotten_by_all_within_one_pass_and_for_good()
    {
        var world = ClusterCase.Formed();
        var replaced = Replace(world, world.Replica(1));
        var before = world.Commands.Count;

        world.RunUntil(() => world.Commands.Skip(before).Any(Forgets));

        // The newcomer has a more urgent step to do, and forgets what it was just told one pass later.
        Assert.All(world.Servers.Where(server => server.Name != replaced.Name), server => Assert.False(server.View.Knows(replaced.View.Id)));
        Assert.Equal(5, world.Commands.Skip(before).Count(Forgets));
        world.Settle();
        world.AssertWhole(3, 1);

        // The ban of 60 s is not the last word, and nobody needs to be told twice.
        var writes = world.Writes;
        world.Wait(120);
        world.Pass();
        Assert.Equal(writes, world.Writes);
        world.AssertWhole(3, 1);
    }

    /// <summary>Gossip of one that was not told would bring it back after a minute.</summary>
    [Fact]
    public void A_ghost_that_only_some_know_is_forgotten_for_good()
    {
        var world = ClusterCase.Formed();
        var ghost = world.StartStranger(configFile: $"/run/slotwise/{world.Cluster.Metadata.Uid}/gone/redis.conf");
        world.Tell(ghost, "CLUSTER", "MEET", world.Master(0).Address, ghost.Setup.Port, ghost.Setup.BusPort);
        world.WaitUntil(() => world.Servers.All(server => server.View.Knows(ghost.View.Id)));
        world.Remove(ghost);
        foreach (var server in world.Servers.Skip(1))
        {
            world.Tell(server, "CLUSTER", "FORGET", ghost.View.Id);
        }

        world.Settle();
        world.Wait(70);

        world.AssertWhole(3, 1);
    }

    /// <summary>Law 9: a pod that does not answer may be the node; but nodes announce whose they are, so it keeps nobody else's id.</summary>
    [Fact]
    public void A_silent_pod_keeps_its_own_id_from_being_forgotten_and_no_other()
    {
        var world = ClusterCase.Formed();
        var silent = world.Replica(2);
        world.CutOff(silent);

        var replaced = Replace(world, world.Replica(0));
        world.Run(10);

        Assert.All(world.Servers.Where(server => server != silent), server => Assert.False(server.View.Knows(replaced.View.Id)));
        Assert.All(world.Servers, server => Assert.True(server.View.Knows(silent.View.Id)));
        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }

    /// <summary>Law 1: whoever owns slots is not forgotten, however dead it looks.</summary>
    [Fact]
    public void A_lost_master_keeps_its_slots_and_is_a_question_for_the_user()
    {
        var world = ClusterCase.Formed(replicas: 0, change: ClusterCase.WithVolumes);
        var lost = world.Master(1);

        world.Delete<V1PersistentVolumeClaim>("data-orders-1-0");
        Replace(world, lost);
        world.Run(10);

        Assert.True(world.Master(0).View.Knows(lost.View.Id));
        Assert.Equal("SlotsLost", world.Condition("Stalled").Reason);
        Assert.Contains("5461-10922", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.True(world.Server("orders-1-0").View.Slots.IsEmpty);
    }

    /// <summary>A failed master that is forgotten takes the votes with it that its replica needs (valkey-operator #43).</summary>
    [Fact]
    public void A_failed_master_with_a_follower_is_not_forgotten()
    {
        var world = ClusterCase.Formed();
        var master = world.Master(1);
        var replica = world.Replica(1);
        world.CutOff(replica);

        Replace(world, master);
        world.Run(10);
        Assert.All([world.Master(0), world.Master(2)], server => Assert.True(server.View.Knows(master.View.Id)));

        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }

    static bool Forgets(CommandSeen seen) => seen.Command.Name == "CLUSTER FORGET";

    /// <summary>Its process ends without a word, its pod goes, and another one has come.</summary>
    static ServerProcess Replace(ClusterCase world, ServerProcess server)
    {
        server.Kill();
        world.Delete<V1Pod>(server.Name, grace: 0);
        world.WaitUntil(() => world.Servers.Any(other => other.Name == server.Name));
        return server;
    }
}
