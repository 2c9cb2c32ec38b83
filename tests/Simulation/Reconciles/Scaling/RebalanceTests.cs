using System.Text.RegularExpressions;
using Slotwise.Entities;
using Slotwise.Redis;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>Slots that are unevenly spread, and who decides that they move.</summary>
public sealed partial class RebalanceTests
{
    [Fact]
    public void Slots_that_somebody_moved_far_are_levelled()
    {
        var world = ClusterCase.Formed();
        GiveAway(world, 0, 1, 500);

        world.Settle();

        world.AssertShape(3, 1);
        Assert.InRange(world.Master(0).View.Slots.Count, 5461, 5462);
        Assert.Equal("Normal Rebalancing: rebalancing: 500 slots are to move", world.Events.Single(line => line.Contains(" Rebalancing: ", StringComparison.Ordinal)));
    }

    [Fact]
    public void Small_differences_are_left_alone()
    {
        var world = ClusterCase.Formed();
        GiveAway(world, 0, 1, 50);
        var commands = world.Commands.Count;

        world.Settle();

        Assert.Equal(commands, world.Commands.Count);
        Assert.Equal("True", world.Condition("Balanced").Status);
    }

    [Fact]
    public void Slots_of_a_second_master_in_a_shard_go_back()
    {
        var world = ClusterCase.Formed(replicas: 0);
        world.Change(spec => spec with { ReplicasPerShard = 1 });
        world.RunUntil(() => world.Servers.Any(server => server.Name == "orders-0-1" && server.View.Knows(world.Master(0).View.Id)));
        world.GiveAway(world.Server("orders-0-0"), world.Server("orders-0-1"), SlotSet.FromRange(0, 19));

        world.Settle();

        world.AssertShape(3, 1);
    }

    [Fact]
    public void In_manual_mode_new_shards_wait_for_an_approval_of_just_this_plan()
    {
        var world = ClusterCase.Formed(change: Manual);
        world.Annotate(RedisClusterAnnotations.ApproveRebalance.Name, "0123456789");
        world.Change(spec => spec with { Shards = 4 });
        world.Settle();

        Assert.True(world.Server("orders-3-0").View.Slots.IsEmpty);
        Assert.Equal("AwaitingApproval", world.Condition("Balanced").Reason);
        Assert.Null(world.Status.Operation);
        var message = world.Condition("Balanced").Message!;
        Assert.Contains("slots from shard 0 to 3", message, StringComparison.Ordinal);
        var writes = world.Writes;
        world.Pass();
        Assert.Equal(writes, world.Writes);
        Assert.Equal(message, world.Condition("Balanced").Message);

        world.Annotate(RedisClusterAnnotations.ApproveRebalance.Name, PlanId(world));
        world.Settle();

        world.AssertShape(4, 1);
    }

    [Fact]
    public void An_old_approval_approves_no_other_plan()
    {
        var world = ClusterCase.Formed(replicas: 0, change: Manual);
        world.Change(spec => spec with { Shards = 4 });
        world.Settle();
        var id = PlanId(world);

        world.Change(spec => spec with { Shards = 5 });
        world.Annotate(RedisClusterAnnotations.ApproveRebalance.Name, id);
        world.Settle();

        Assert.True(world.Server("orders-3-0").View.Slots.IsEmpty);
        Assert.NotEqual(id, PlanId(world));
    }

    [Fact]
    public void In_manual_mode_shards_are_removed_without_approval_and_nobody_else_gives()
    {
        var world = ClusterCase.Formed(replicas: 0, change: Manual);
        GiveAway(world, 0, 1, 3000);
        var kept = world.Master(1).View.Slots;

        world.Change(spec => spec with { Shards = 2 });
        world.Settle();

        Assert.True(kept.IsSubsetOf(world.Master(1).View.Slots));
        world.AssertWhole(2, 0);
    }

    static void GiveAway(ClusterCase world, int from, int to, int count) => world.GiveAway(world.Master(from), world.Master(to), SlotSet.Of([.. world.Master(from).View.Slots.Take(count)]));

    static RedisClusterSpec Manual(RedisClusterSpec spec) => spec with { Rebalance = new RedisClusterRebalance { Mode = RebalanceMode.Manual } };

    static string PlanId(ClusterCase world) => Id().Match(world.Condition("Balanced").Message!).Groups[1].Value;

    [GeneratedRegex("approve-rebalance=([0-9a-f]+)")]
    private static partial Regex Id();
}
