using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Reconciles.Rolling;
using Slotwise.Simulation.Redis.Bus;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>A handover starts only if its election can succeed, and one that fails is reported.</summary>
public sealed class HandoverElectionTests
{
    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 1, 2)]
    [InlineData(true, 0)]
    [InlineData(true, 1, 2)]
    public void It_waits_while_bus_links_that_it_needs_are_still_connecting(bool isFromReplica, params int[] shards)
    {
        var world = ClusterCase.Formed(change: Patient);
        var replica = world.Replica(0);
        var links = shards.Select(world.Master)
            .Select(voter => isFromReplica ? HangLink(replica, voter) : HangLink(voter, replica))
            .ToList();

        Request(world, replica);
        world.Run(8);

        Assert.Empty(world.Failovers);
        Assert.Contains("is not connected yet", world.Condition("Reconciling").Message);

        links.ForEach(link => link.Node!.Link = null);
        world.RunUntil(() => replica.View.IsMaster, within: 4);
        world.Settle();
        Assert.Equal([""], world.Failovers);
        Assert.DoesNotContain(world.Events, IsFailure);
    }

    [Fact]
    public void It_does_not_wait_for_a_link_that_the_majority_does_not_need()
    {
        var world = ClusterCase.Formed(change: Patient);
        var replica = world.Replica(0);
        HangLink(world.Master(1), replica);

        Request(world, replica);

        world.RunUntil(() => replica.View.IsMaster, within: 2);
    }

    [Fact]
    public void Shards_that_are_updated_together_hand_over_one_after_the_other()
    {
        var roll = new Roll(5, 1, change: spec => spec with { Update = new() { MaxParallelShards = 2 } }, maxShards: 2);
        var asked = new List<TimeSpan>();
        roll.World.Writing = () =>
            asked.AddRange(Enumerable.Repeat(roll.World.Simulator.Now, roll.World.Failovers.Count() - asked.Count));

        roll.SetImage(Roll.New);
        roll.World.Settle();

        Assert.Equal(2, roll.MostDisturbed);
        Assert.Equal(5, asked.Count);
        Assert.All(asked.Zip(asked.Skip(1)), pair => Assert.True((pair.Second - pair.First).TotalSeconds > 0.04));
        Assert.DoesNotContain(roll.World.Events, IsFailure);
    }

    [Fact]
    public void One_that_times_out_is_reported_once_as_a_warning()
    {
        var world = ClusterCase.Formed(change: Patient);
        var (master, replica) = (world.Master(0), world.Replica(0));
        world.Writing = () =>
        {
            if (world.Failovers.Any())
            {
                world.Writing = null;
                HangLink(world.Master(1), replica);
                HangLink(world.Master(2), replica);
            }
        };

        Request(world, replica);
        world.Run(8);
        Assert.Contains($"from {master.Name} to {replica.Name} timed out", Assert.Single(world.Events, IsFailure));

        world.Run(60);
        Assert.Single(world.Events, IsFailure);
        Assert.Same(master, world.Master(0));
    }

    static RedisClusterSpec Patient(RedisClusterSpec spec) =>
        spec with { Config = new Dictionary<string, IntOrString> { ["cluster-node-timeout"] = 15000 } };

    static bool IsFailure(string line) => line.StartsWith("Warning HandoverFailed", StringComparison.Ordinal);

    /// <summary>Gives a server a link whose connection is never made, like one through an outdated Service.</summary>
    static BusLink HangLink(ServerProcess from, ServerProcess to)
    {
        var node = from.Cluster.Find(to.View.Id)!;
        return node.Link = new BusLink(from, node, from.World.Simulator.Now);
    }

    static void Request(ClusterCase world, ServerProcess replica) => world.Patch<V1Pod>(
        replica.Name,
        $$"""{"metadata":{"annotations":{"slotwise.dev/take-over":"{{world.Simulator.Time.GetUtcNow():O}}"} } }""");
}
