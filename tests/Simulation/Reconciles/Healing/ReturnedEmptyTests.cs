using Slotwise.Entities;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Law 5: a master that comes back without its keys, past its gate, does not have its emptiness copied.</summary>
public sealed class ReturnedEmptyTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    public void The_replica_of_a_master_that_came_back_empty_replaces_it_before_it_copies_it(int shards, int replicas)
    {
        var world = ClusterCase.Formed(shards, replicas, startsAlways: true);
        var returned = ComeBackEmpty(world);
        string? note = null;
        world.Writing = () => note = world.Commands.LastOrDefault() is { Command.Name: "CLUSTER FAILOVER" } ? note ?? world.Note("orders-0", "slotwise.dev/failover") : note;

        world.RunUntil(() => world.Master(0) != returned, within: 5);
        world.Redis.SyncMinimum = TimeSpan.Zero;
        world.Settle();

        // Law 13: who is to become master, and when, is written down before it is asked for.
        Assert.Contains(world.Master(0).View.Id.ToString(), note, StringComparison.Ordinal);
        world.AssertWhole(shards, replicas);
        Assert.Equal(world.Master(0).View.Id, returned.View.MasterId);
        Assert.Contains(world.Events, entry => entry.Contains("Promoted", StringComparison.Ordinal));
    }

    /// <summary>Law 13: an attempt without votes is not repeated before the voters would vote again.</summary>
    [Fact]
    public void An_attempt_that_failed_is_not_repeated_too_soon()
    {
        var world = ClusterCase.Formed(change: spec => spec with { Recovery = new RedisClusterRecovery { QuorumLoss = QuorumLossPolicy.Manual } }, startsAlways: true);
        var replica = world.Replica(0);
        ComeBackEmpty(world);

        world.Pass(() => CutFromVoters(world, replica));
        world.Run(9);

        Assert.NotEmpty(replica.View.Elections);
        Assert.Equal(["FORCE"], world.Failovers);
    }

    /// <summary>A shard of which the masters know nothing cannot win, and trying makes the next attempt later.</summary>
    [Fact]
    public void Nobody_is_promoted_without_a_majority_that_knows_it()
    {
        var world = ClusterCase.Formed(startsAlways: true);
        var replica = world.Replica(0);
        CutFromVoters(world, replica);
        world.WaitUntil(() => world.Master(1).View.TakesForFailed(replica.View.Id) && world.Master(2).View.TakesForFailed(replica.View.Id));
        var returned = ComeBackEmpty(world);

        world.Pass();

        Assert.Empty(world.Failovers);
        Assert.Contains($"{returned.Name} came back without its keys", world.Condition("Reconciling").Message, StringComparison.Ordinal);
    }

    /// <summary>Waiting for a majority would cost the keys, and that the process which had them ended is proven by the one that came after it.</summary>
    [Fact]
    public void Where_no_majority_is_there_the_replica_replaces_it_without_votes()
    {
        var world = ClusterCase.Formed(startsAlways: true);
        var replica = world.Replica(0);
        ComeBackEmpty(world);
        world.CutOff(world.Master(1));
        world.CutOff(world.Master(2));

        world.Pass();

        Assert.True(replica.View.IsMaster);
        world.AssertNoKeyLost();
    }

    /// <summary>To delete all keys is the user's right.</summary>
    [Fact]
    public void A_master_that_was_emptied_on_purpose_stays_master()
    {
        var world = ClusterCase.Formed();
        var (master, replica) = (world.Master(0), world.Replica(0));
        world.Wait(60);
        world.Network.Cut(master.Address, replica.Address);
        world.Ask(master, [.. master.View.Keys.All.Select(entry => new RedisCommand("DEL", entry.Key))]);
        world.Wait(2);
        Assert.Equal(0, master.View.Keys.Count);
        Assert.NotEqual(0, replica.View.Keys.Count);

        world.Pass();

        Assert.Empty(world.Failovers);
    }

    [Fact]
    public void A_master_that_came_back_with_its_keys_stays_master()
    {
        var world = ClusterCase.Formed(change: ClusterCase.WithVolumes, startsAlways: true);
        var (name, replica) = (world.Master(0).Name, world.Replica(0));
        world.Master(0).Kill();
        world.WaitUntil(() => world.Servers.Any(server => server.Name == name && server.View is { IsMaster: true, IsServing: true, IsLoading: false }) && replica.View.IsInSync);

        world.Settle();

        Assert.Empty(world.Failovers);
        world.AssertWhole(3, 1);
    }

    /// <summary>The master of the first shard ends and starts again in place, under its id and without its keys. Its replicas begin to copy it, which takes long.</summary>
    static ServerProcess ComeBackEmpty(ClusterCase world)
    {
        var master = world.Master(0);
        world.Redis.SyncMinimum = TimeSpan.FromMinutes(1);
        master.Kill();
        world.WaitUntil(() => world.Servers.Any(server => server.Name == master.Name));
        return world.Server(master.Name);
    }

    static void CutFromVoters(ClusterCase world, ServerProcess replica)
    {
        world.Network.Cut(replica.Address, world.Master(1).Address);
        world.Network.Cut(replica.Address, world.Master(2).Address);
    }
}
