using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>What is noted of where nodes run.</summary>
public sealed class WhereaboutsTests
{
    [Fact]
    public void Every_node_is_noted_with_its_pod_and_host()
    {
        var world = ClusterCase.Formed();
        var (master, replica) = (world.Master(1), world.Replica(1));

        Assert.Equal(
            [
                new MemberAnnotation(master.Name, world.Pod(master.Name).Metadata.Uid!, world.HostOf(master.Name).Name, master.View.Id) { IsMaster = true },
                new MemberAnnotation(replica.Name, world.Pod(replica.Name).Metadata.Uid!, world.HostOf(replica.Name).Name, replica.View.Id) { IsInSync = true },
            ],
            MemberAnnotation.ReadAll(world.Set("orders-1")).OrderByDescending(note => note.IsMaster));
    }

    [Fact]
    public void A_replica_that_was_replaced_is_noted_and_the_former_one_forgotten()
    {
        var world = ClusterCase.Formed();
        var former = world.Replica(0);

        world.Delete<V1Pod>(former.Name);
        world.RunUntil(() => world.Condition("Ready").Status == "False");
        world.Settle();

        var notes = MemberAnnotation.ReadAll(world.Set("orders-0"));
        Assert.Equal(2, notes.Count);
        Assert.DoesNotContain(notes, note => note.Id == former.View.Id);
        Assert.Contains(notes, note => note.PodUid == world.Pod(former.Name).Metadata.Uid);
    }

    [Fact]
    public void A_zone_with_most_masters_is_told_of()
    {
        var world = ClusterCase.Formed();
        Assert.Equal("True", world.Condition("QuorumSafe").Status);
        world.Patch<V1Node>(world.HostOf(world.Master(1).Name).Name, $$$$"""{"metadata":{"labels":{"topology.kubernetes.io/zone":"{{{{world.HostOf(world.Master(0).Name).Zone}}}}"}}}""");

        world.Pass();

        Assert.Equal(("False", "OneZone"), (world.Condition("QuorumSafe").Status, world.Condition("QuorumSafe").Reason));
        Assert.Contains("runs 2 of 3 masters", world.Condition("QuorumSafe").Message, StringComparison.Ordinal);
    }
}
