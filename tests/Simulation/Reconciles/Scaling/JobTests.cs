using Slotwise.Entities;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>Servers that move slots by themselves, as Valkey 9 does.</summary>
public sealed class JobTests
{
    [Theory]
    [InlineData(3, 5)]
    [InlineData(5, 3)]
    public void Ends_in_the_new_shape_with_every_key(int before, int after)
    {
        var world = ClusterCase.Formed(before, change: WithJobs);
        world.Change(spec => spec with { Shards = after });

        world.Settle();

        world.AssertShape(after, 1);
        Assert.DoesNotContain(world.Commands, seen => seen.Command.Name == "CLUSTER SETSLOT");
    }

    [Fact]
    public void No_task_of_Redis_brings_keys_to_a_master_that_may_refuse_writes()
    {
        var config = new Dictionary<string, IntOrString> { ["min-replicas-to-write"] = 1 };
        var world = ClusterCase.Formed(1, 2, change: spec => spec with { Image = "redis:8.12", Config = config });
        world.Change(spec => spec with { Shards = 2 });

        world.Settle();

        world.AssertShape(2, 2);
        Assert.DoesNotContain(world.Commands, seen => seen.Command.ArgumentText(2) == "IMPORT");
    }

    [Fact]
    public void What_a_job_moves_is_not_planned_again()
    {
        var world = Begun();

        world.Run(10);

        Assert.Single(world.Commands, seen => seen.Command.Name == "CLUSTER MIGRATESLOTS");
        Assert.Equal(8192, world.Status.Operation!.SlotsRemaining);
        Assert.Contains("the servers are moving 8192 slots", world.Condition("Reconciling").Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_that_is_no_longer_wanted_is_cancelled()
    {
        var world = Begun();

        world.Change(spec => spec with { Shards = 1 });
        world.Settle(within: 50);

        Assert.Contains(world.Commands, seen => seen.Command.Name == "CLUSTER CANCELSLOTMIGRATIONS");
        world.AssertShape(1, 1);
    }

    /// <summary>At most as many moves at a time as allowed, and no server in two of them.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Moves_run_side_by_side_up_to_the_limit(int limit)
    {
        var world = ClusterCase.Formed(replicas: 0, change: spec => WithJobs(spec) with { Rebalance = new RedisClusterRebalance { MaxParallelMoves = limit } });
        world.Redis.SyncMinimum = TimeSpan.FromMinutes(1);
        world.Change(spec => spec with { Shards = 6 });

        world.Run(30);

        var sources = world.Commands.Where(seen => seen.Command.Name == "CLUSTER MIGRATESLOTS").Select(seen => seen.Process).ToList();
        Assert.Equal(limit, sources.Count);
        Assert.Equal(limit, sources.Distinct().Count());
    }

    /// <summary>One shard gives half of its slots to a second one, in a job that takes a minute.</summary>
    static ClusterCase Begun()
    {
        var world = ClusterCase.Formed(shards: 1, change: WithJobs);
        world.Change(spec => spec with { Shards = 2 });
        world.RunUntil(() => world.Servers.Count(server => server.View is { IsMaster: false, IsInSync: true }) == 2);
        world.Redis.SyncMinimum = TimeSpan.FromMinutes(1);
        world.RunUntil(() => world.Commands.Any(seen => seen.Command.Name == "CLUSTER MIGRATESLOTS"));
        return world;
    }

    static RedisClusterSpec WithJobs(RedisClusterSpec spec) => spec with { Image = "valkey:9.0" };
}
