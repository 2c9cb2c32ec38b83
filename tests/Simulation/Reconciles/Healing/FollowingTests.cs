using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Replicas that follow the wrong master, or none that is there.</summary>
public sealed class FollowingTests
{
    [Fact]
    public void Replicas_that_were_exchanged_come_home()
    {
        var world = ClusterCase.Formed();
        var (one, other) = (world.Replica(0), world.Replica(1));
        world.Tell(one, "CLUSTER", "REPLICATE", world.Master(1).View.Id);
        world.Tell(other, "CLUSTER", "REPLICATE", world.Master(0).View.Id);
        world.WaitUntil(() => one.View.IsInSync && other.View.IsInSync);

        world.Settle();

        world.AssertWhole(3, 1);
        Assert.Equal(world.Master(0).View.Id, one.View.MasterId);
    }

    /// <summary>It missed the election of its sibling; the master that it follows will not come back, and is remembered because it is followed.</summary>
    [Fact]
    public void A_replica_that_missed_an_election_follows_the_winner()
    {
        var world = ClusterCase.Formed(replicas: 2);
        var master = world.Master(1);
        var late = world.Replica(1);
        world.CutOff(late);
        master.Kill();
        world.Delete<V1Pod>(master.Name, grace: 0);
        world.RunUntil(() => world.Servers.Any(server => server != master && server.View.IsMaster && server.View.Slots == master.View.Slots));
        world.Run(10);
        Assert.Equal(master.View.Id, late.View.MasterId);

        world.Network.MendAll();
        world.Settle();

        world.AssertWhole(3, 2);
        Assert.Equal(world.Master(1).View.Id, late.View.MasterId);
    }
}
