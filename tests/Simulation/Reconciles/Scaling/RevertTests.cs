using Slotwise.Entities;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>Law 8: whatever was begun can be taken back at any moment, whoever dies meanwhile.</summary>
public sealed class RevertTests
{
    /// <summary>After how many seconds the user changes his mind: pods start, meet, copy, get slots and lose them within these.</summary>
    public static TheoryData<double> Moments => [0, 2, 5, 7, 9, 12, 16, 20];

    [Theory]
    [MemberData(nameof(Moments))]
    public void Scaling_out_is_taken_back(double after)
    {
        var world = Changed(from: 2, to: 3, after);

        world.Change(spec => spec with { Shards = 2 });
        world.Settle();

        world.AssertShape(2, 1);
    }

    /// <summary>An emptied shard that nobody fills again (peers: another operator).</summary>
    [Theory]
    [MemberData(nameof(Moments))]
    public void Scaling_in_is_taken_back(double after)
    {
        var world = Changed(from: 3, to: 2, after);

        world.Change(spec => spec with { Shards = 3 });
        world.Settle();

        world.AssertShape(3, 1);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(12)]
    public void From_3_to_6_to_4_to_3(double after)
    {
        var world = Changed(from: 3, to: 6, after);

        world.Change(spec => spec with { Shards = 4 });
        world.Run(after);
        world.Change(spec => spec with { Shards = 3 });
        world.Settle();

        world.AssertShape(3, 1);
    }

    /// <summary>On volumes the nodes come back under the ids that were just forgotten.</summary>
    [Theory]
    [MemberData(nameof(Moments))]
    public void A_shard_with_volumes_comes_back(double after)
    {
        var world = ClusterCase.Formed(replicas: 0, change: ClusterCase.WithVolumes);
        world.Change(spec => spec with { Shards = 2 });
        world.Run(after);

        world.Change(spec => spec with { Shards = 3 });
        world.Settle();

        world.AssertShape(3, 0);
    }

    [Theory]
    [MemberData(nameof(Moments))]
    public void A_deletion_in_the_middle_ends_all_of_it(double after)
    {
        var world = Changed(from: 2, to: 3, after);
        world.Delete<RedisCluster>(ClusterCase.Key.Name, "Background");
        var writes = world.Writes;

        Assert.Null(world.Pass());

        Assert.Equal(writes, world.Writes);
    }

    /// <summary>The operator dies before or after every write, to Kubernetes and to Redis.</summary>
    [Theory]
    [InlineData(3, 4, 0)]
    [InlineData(4, 3, 0)]
    [InlineData(2, 3, 1)]
    [InlineData(3, 2, 1)]
    public void A_crash_at_any_write_loses_nothing(int before, int after, int replicas)
    {
        var world = ClusterCase.Formed(before, replicas);
        world.Change(spec => spec with { Shards = after });
        world.CrashAtEveryWrite();

        world.Settle();

        Assert.InRange(world.Deaths, 8, 100);
        world.AssertShape(after, replicas);
    }

    static ClusterCase Changed(int from, int to, double after)
    {
        var world = ClusterCase.Formed(from);
        world.Change(spec => spec with { Shards = to });
        world.Run(after);
        return world;
    }
}
