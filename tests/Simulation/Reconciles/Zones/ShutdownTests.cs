namespace Slotwise.Simulation.Reconciles.Zones;

/// <summary>A host that ends its pods within 15 s, and deletes none.</summary>
public sealed class ShutdownTests
{
    [Fact]
    public void Its_master_hands_over_and_its_replica_stays_out_of_elections()
    {
        var world = ClusterCase.Formed();
        var master = world.Master(0);
        world.LongestPause = 0.05;

        world.HostOf(master.Name).ShutDown(TimeSpan.FromSeconds(15));
        world.RunUntil(() => !master.IsRunning, within: 15);

        Assert.False(master.View.IsMaster);
        Assert.DoesNotContain(world.Events, line => line.Contains("ElectionAllowed", StringComparison.Ordinal));
        world.LongestPause = 0.5;
        world.Settle();
        world.AssertShape(3, 1);
    }
}
