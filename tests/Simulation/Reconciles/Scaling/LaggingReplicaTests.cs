using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>Law 27: a move waits for the target's replicas, and reports the keys that it could not protect.</summary>
public sealed class LaggingReplicaTests
{
    [Fact]
    public void A_move_stops_while_a_replica_lags_says_so_and_then_finishes()
    {
        var world = Lagging(TimeSpan.FromSeconds(20));

        world.Run(10);

        Assert.InRange(world.Commands.Count(IsMigrate), 1, 8);
        Assert.Contains(
            $"{world.Replica(0).Name} is behind", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Settle();
        world.AssertWhole(1, 1);
        Assert.DoesNotContain(world.Events, IsLossReport);
    }

    [Fact]
    public void A_target_that_is_lost_with_an_unreplicated_batch_is_reported()
    {
        var world = Lagging(TimeSpan.FromHours(1));

        world.End(world.Master(0));
        world.RunUntil(() => world.Events.Exists(IsLossReport));
        world.Run(10);

        var lost = KeyLossAnnotation.Of(world.Caches.Secrets.Get(ClusterCase.Key with { Name = "orders-credentials" }));
        Assert.InRange(lost!.Lost!.Slots.Count, 1, 8);
        var report = Assert.Single(world.Events, IsLossReport);
        Assert.Contains($"slots {lost.Lost.Slots} ", report, StringComparison.Ordinal);
    }

    [Fact]
    public void A_target_that_is_lost_after_its_replica_has_caught_up_is_not_reported()
    {
        var world = Lagging(TimeSpan.FromSeconds(3));
        world.Wait(5);

        world.End(world.Master(0));
        world.Settle();

        world.AssertWhole(1, 1);
        Assert.DoesNotContain(world.Events, IsLossReport);
    }

    /// <summary>Two shards become one, whose replica begins to lag with the first key.</summary>
    static ClusterCase Lagging(TimeSpan lasts)
    {
        var world = ClusterCase.Formed(2);
        world.Redis.LagAtNextMove = lasts;
        world.Change(spec => spec with { Shards = 1 });
        world.RunUntil(() => world.Commands.Any(IsMigrate));
        return world;
    }

    static bool IsMigrate(CommandSeen seen) => seen.Command.Name == "MIGRATE";

    static bool IsLossReport(string one) => one.StartsWith("Warning KeysMayBeLost", StringComparison.Ordinal);
}
