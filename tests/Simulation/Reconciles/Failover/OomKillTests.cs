namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>What users are told when the kernel kills a master for memory.</summary>
public sealed class OomKillTests
{
    [Fact]
    public void Beside_an_empty_replica_the_event_begins_with_memory_and_says_that_the_keys_are_gone()
    {
        var world = ClusterCase.Formed(1, 1);
        var (master, replica) = (world.Master(0), world.Replica(0));
        world.Network.Cut(master.Address, replica.Address);
        world.End(replica);
        world.WaitUntil(() => world.Servers.Count == 2);
        world.Run(20);

        master.KillForMemory();
        world.RunUntil(() => world.Failovers.Any());

        var promoted = Assert.Single(world.Events, line => line.Contains("Promoted", StringComparison.Ordinal));
        Assert.StartsWith($"Warning Promoted: {master.Name} ran out of memory", promoted);
        Assert.Contains("The shard's keys are gone", promoted);
        Assert.DoesNotContain("last writes", promoted);
    }

    [Fact]
    public void Conditions_and_events_name_memory_and_quote_no_log()
    {
        var world = ClusterCase.Formed(1, 0, ClusterCase.WithVolumes);
        for (var kills = 0; kills < 2; kills++)
        {
            world.WaitUntil(() => world.Servers.Count == 1);
            world.Servers[0].KillForMemory();
        }

        world.Run(5);

        var ready = world.Condition("Ready").Message!;
        Assert.Contains("slots are served; orders-0-0 ran out of memory", ready);
        Assert.StartsWith("orders-0-0: ran out of memory", world.Condition("Reconciling").Message);
        Assert.DoesNotContain("RDB", ready);
        Assert.Contains(world.Events, line => line.StartsWith("Warning OutOfMemory", StringComparison.Ordinal));
    }
}
