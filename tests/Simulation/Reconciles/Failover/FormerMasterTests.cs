using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>A master that gave its slots away to one that ended right after: whether it may have them back.</summary>
public sealed class FormerMasterTests
{
    /// <summary>It has what there was until it gave its slots away, and nobody has more; whether the operator saw the other as master or not.</summary>
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(true, 2_000_000)]
    public void The_former_master_replaces_one_that_ended_before_the_two_were_in_sync(bool isSeen, int lacks)
    {
        var (world, former, master) = Relieved(replicas: 1, isSeen);
        if (lacks > 0)
        {
            world.Tell(master, "RESTORE", world.NewKey(master.View.Slots.First()), 0, $"{lacks}:");
            world.Wait(2);
        }

        master.Kill();
        world.RunUntil(() => former.View.IsMaster);

        Assert.Equal(["TAKEOVER"], world.Failovers);
        world.HoldSync(former, isHeld: false);
        world.Settle();
        world.AssertWhole(2, 1);
    }

    /// <summary>Another replica was in sync with the last master, and only cannot stand at this moment.</summary>
    [Fact]
    public void A_former_master_does_not_forestall_a_replica_that_was_in_sync()
    {
        var (world, former, master) = Relieved(replicas: 2, isSeen: true);
        var other = world.Servers.Single(server => server.View.MasterId == master.View.Id && server != former);
        world.WaitUntil(() => other.View.IsInSync);
        world.Pass();
        world.End(master);
        world.Delete<V1Pod>(other.Name);

        world.Pass();

        Assert.DoesNotContain(world.Commands, one => one.Command.Name == "CLUSTER FAILOVER" && one.Process == former);
    }

    /// <summary>A replica became master by a handover, and the former master does not get in sync with it.</summary>
    static (ClusterCase World, ServerProcess Former, ServerProcess Master) Relieved(int replicas, bool isSeen)
    {
        var world = ClusterCase.Formed(shards: 2, replicas);
        var (former, master) = (world.Master(0), world.Replica(0));
        world.HoldSync(former);
        world.Tell(master, "CLUSTER", "FAILOVER");
        world.WaitUntil(() => former.View.MasterId == master.View.Id);
        if (isSeen)
        {
            world.Pass();
        }

        return (world, former, master);
    }
}
