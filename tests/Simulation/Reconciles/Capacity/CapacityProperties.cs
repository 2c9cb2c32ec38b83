using Slotwise.Entities;

namespace Slotwise.Simulation.Reconciles.Capacity;

/// <summary>Drawn keys, traffic, specs and faults. Every run keeps the laws of room and of rest.</summary>
public sealed class CapacityProperties
{
    public static TheoryData<int> ManySeeds => [.. Enumerable.Range(2, 40)];

    [Theory]
    [InlineData(1)]
    [MemberData(nameof(ManySeeds), Explicit = true)]
    [Trait("Suite", "Long")]
    public void No_shard_overflows_no_key_is_lost_and_the_cluster_comes_to_rest(int seed)
    {
        var random = new Random(seed);
        var (by, autoscales) = ((RebalanceMeasure)random.Next(3), random.Next(2) == 0);
        var tenants = new Tenants(
            spec => spec with
            {
                ReplicasPerShard = 1,
                Rebalance = new() { By = by },
                Autoscaling = autoscales ? new() { MinShards = 3, MaxShards = 6, ShrinkAfterSeconds = 60 } : null,
            },
            random.Next(3) == 0 ? "redis:7.0" : "valkey:9.1");
        var world = tenants.World;
        var slots = tenants.Draw(seed, random.Next(100, 170), random.Next(5, 170), random.Next(5, 130));
        slots.ForEach(slot => world.Redis.Traffic[slot] = Math.Pow(random.NextDouble(), 6) / 10);
        world.CrashAtEveryWrite();

        for (var turn = 0; turn < 3; turn++)
        {
            world.Change(spec => spec with { Shards = random.Next(3, 6) });
            var until = world.Simulator.Now + TimeSpan.FromSeconds(80);
            world.RunUntil(() => tenants.IsMoving || world.Simulator.Now > until, within: 100);
            world.End(random.Next(2) == 0 ? world.Replica(turn) : world.Master(turn));
            world.Run(60);
        }

        // Each death costs the operator its figures, and those of the load take three minutes.
        for (var (round, writes) = (0, -1); writes != world.Writes; round++)
        {
            Assert.True(round < 7, string.Join('\n', world.Events.TakeLast(12)));
            writes = world.Writes;
            world.Run(240);
        }

        world.AssertWhole(tenants.Layout.Count, replicas: 1);
        Assert.Equal(("True", null), (world.Condition("Ready").Status, world.Status.Operation));
        if (by == RebalanceMeasure.Memory)
        {
            Tenants.AssertEven(tenants.Bytes);
        }
    }
}
