using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Reconciles.Rolling;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Volumes;

/// <summary>Volumes that are nearly full are a condition, and full ones get no keys from others.</summary>
public sealed class FullVolumeTests
{
    [Theory]
    [InlineData(80, "NearlyFull", "orders-1-0 is nearly full (80 % or more)")]
    [InlineData(95, "Full", "orders-1-0 is full (95 % or more")]
    public void A_volume_that_is_nearly_full_is_a_condition(int percent, string reason, string words)
    {
        var world = Stored();
        Assert.Equal(("False", "HasRoom"), (world.Condition("VolumeNearlyFull").Status, world.Condition("VolumeNearlyFull").Reason));

        Report(world, world.Server("orders-1-0"), percent);
        world.Pass();

        Assert.Equal(("True", reason), (world.Condition("VolumeNearlyFull").Status, world.Condition("VolumeNearlyFull").Reason));
        Assert.Contains(words, world.Condition("VolumeNearlyFull").Message, StringComparison.Ordinal);
        Assert.Contains("spec.storage.size, which is 1Gi", world.Condition("VolumeNearlyFull").Message, StringComparison.Ordinal);
        Assert.Equal("True", world.Condition("Ready").Status);
        world.Pass();
        var writes = world.Writes;
        world.Pass();
        Assert.Equal(writes, world.Writes);

        Report(world, world.Server("orders-1-0"), null);
        world.Pass();
        Assert.Equal("False", world.Condition("VolumeNearlyFull").Status);
    }

    /// <summary>That may be why it does not answer.</summary>
    [Fact]
    public void The_volume_of_a_server_that_ended_is_as_full_as_it_was()
    {
        var world = Stored();
        var replica = world.Replica(1);
        Report(world, replica, 95);
        world.Pass();
        replica.Kill();
        world.Pass();

        Assert.Equal(("True", "Full"), (world.Condition("VolumeNearlyFull").Status, world.Condition("VolumeNearlyFull").Reason));
        Assert.Contains($"{replica.Name} is full (95 % or more", world.Condition("VolumeNearlyFull").Message, StringComparison.Ordinal);
    }

    /// <summary>It waits for room, and the other shard does not wait for it.</summary>
    [Fact]
    public void No_pod_of_a_shard_with_a_full_volume_is_replaced_until_it_has_room()
    {
        var roll = new Roll(2, 1, hasVolumes: true);
        Report(roll.World, roll.World.Server("orders-0-0"), 95);
        roll.SetImage(Roll.New);
        roll.World.RunUntil(() => roll.Ended.Count == 2);
        roll.World.Run(60);

        Assert.Equal(["orders-1-0", "orders-1-1"], roll.Ended.Order(StringComparer.Ordinal));
        Assert.Contains("no pod of shard 0 is replaced: the volume of orders-0-0", roll.World.Condition("Reconciling").Message, StringComparison.Ordinal);

        Report(roll.World, roll.World.Server("orders-0-0"), null);
        roll.World.Settle();
        roll.AssertRolled(2, 1, Roll.New);
    }

    [Fact]
    public void No_slot_moves_to_a_shard_with_a_full_volume_until_it_has_room()
    {
        var world = Stored();
        world.Change(spec => spec with { Shards = 3 });
        world.RunUntil(() => world.Servers.Count == 6);
        foreach (var server in world.Servers.Where(server => server.Name.StartsWith("orders-2-", StringComparison.Ordinal)))
        {
            Report(world, server, 95);
        }

        world.Run(30);
        Assert.DoesNotContain(world.Commands, seen => seen.Command.Name == "CLUSTER SETSLOT");
        Assert.Contains("no slot moves to shard 2: the volume of orders-2-0", world.Condition("Reconciling").Message, StringComparison.Ordinal);

        Report(world, world.Server("orders-2-0"), 80);
        Report(world, world.Server("orders-2-1"), null);
        world.Settle();
        world.AssertShape(3, 1);
    }

    [Fact]
    public void A_cluster_without_volumes_has_no_such_condition()
    {
        var world = ClusterCase.Formed(shards: 2);
        Report(world, world.Master(1), 95);
        world.Pass();

        Assert.DoesNotContain(world.Status.Conditions, condition => condition.Type == "VolumeNearlyFull");
    }

    /// <summary>What the liveness probe leaves.</summary>
    static void Report(ClusterCase world, ServerProcess server, int? percent) =>
        world.Tell(server, "CONFIG", "SET", VolumeReport.Directive, $"{{title}} {{listen-addr}} {{server-mode}}{(percent is null ? "" : $" volume {percent}% full")}");

    static ClusterCase Stored() => ClusterCase.Formed(shards: 2, change: ClusterCase.WithVolumes);
}
