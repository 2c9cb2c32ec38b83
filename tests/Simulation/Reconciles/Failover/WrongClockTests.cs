namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>Law 13 holds whatever the clocks of the operators say.</summary>
public sealed class WrongClockTests
{
    [Theory]
    [InlineData(-7, 0)]
    [InlineData(0, 7)]
    [InlineData(0, 3600)]
    public void A_failover_is_not_asked_for_again_by_an_operator_with_a_later_clock(int first, int second)
    {
        var world = ClusterCase.Formed(change: ClusterCase.WithVolumes);
        var (master, replica) = (world.Master(0), world.Replica(0));
        world.Wait(10);
        world.Settle();

        // No vote arrives, so the replica stays a replica.
        world.Writing = () =>
        {
            if (world.Failovers.Any())
            {
                world.Isolate(replica);
            }
        };
        world.ClockError = TimeSpan.FromSeconds(first);
        master.Kill();
        world.RunUntil(() => world.Failovers.Any());
        world.ClockError = TimeSpan.FromSeconds(second);
        world.Run(3);

        Assert.False(replica.View.IsMaster);
        Assert.Single(world.Failovers);
        world.Writing = null;
        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }
}
