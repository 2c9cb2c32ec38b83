using Slotwise.Entities;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>More and fewer shards, with keys in them.</summary>
public sealed class ScalingTests
{
    [Theory]
    [InlineData(3, 6, 1)]
    [InlineData(6, 3, 1)]
    [InlineData(3, 5, 0)]
    [InlineData(5, 3, 0)]
    [InlineData(1, 2, 1)]
    [InlineData(2, 1, 1)]
    public void Ends_in_the_new_shape_with_every_key(int before, int after, int replicas)
    {
        var world = ClusterCase.Formed(before, replicas);

        world.Change(spec => spec with { Shards = after });
        world.Settle();

        world.AssertShape(after, replicas);
    }

    [Fact]
    public void A_settled_pass_writes_nothing_after_scaling()
    {
        var world = ClusterCase.Formed();
        foreach (var shards in (int[])[4, 3])
        {
            world.Change(spec => spec with { Shards = shards });
            world.Settle();
            var (writes, events) = (world.Writes, world.Events.Count);

            for (var pass = 0; pass < 3; pass++)
            {
                world.Wait(30);
                world.Pass();
            }

            Assert.Equal(writes, world.Writes);
            Assert.Equal(events, world.Events.Count);
        }
    }

    /// <summary>3 to 4 shards: a quarter of the slots moves, each once, and all to the new shard.</summary>
    [Fact]
    public void No_slot_moves_that_need_not()
    {
        var world = ClusterCase.Formed(replicas: 0);

        world.Change(spec => spec with { Shards = 4 });
        world.Settle();

        var opened = world.Commands.Where(IsOpening).ToList();
        Assert.Equal(4096, opened.Count);
        Assert.All(opened, seen => Assert.Equal("orders-3-0", seen.Process.Name));
    }

    [Fact]
    public void A_shard_that_goes_is_shared_out_among_all_survivors()
    {
        var world = ClusterCase.Formed(shards: 4, replicas: 0);
        var first = world.Master(0).View.Slots;

        world.Change(spec => spec with { Shards = 3 });
        world.Settle();

        Assert.All(Enumerable.Range(0, 3), shard => Assert.InRange(world.Master(shard).View.Slots.Count, 5461, 5462));
        Assert.True(first.IsSubsetOf(world.Master(0).View.Slots));
    }

    [Fact]
    public void Progress_can_be_followed()
    {
        var world = ClusterCase.Formed();
        world.Network.MaxDelay = TimeSpan.FromMilliseconds(100);
        world.Change(spec => spec with { Shards = 6 });
        world.RunUntil(() => world.Status.Operation is not null);

        Assert.Equal("ScalingOut", world.Status.Operation!.Kind);
        Assert.Equal(8191, world.Status.Operation.SlotsRemaining);
        Assert.Contains("Normal ScalingOut: scaling out to 6 shards: 8191 slots are to move", world.Events);
        var left = new List<int>();
        while (world.Status.Operation is { } operation)
        {
            left.Add(operation.SlotsRemaining!.Value);
            Assert.Equal("ScalingOut", operation.Kind);
            Assert.Equal("False", world.Condition("Ready").Status);
            Assert.Contains($"{operation.SlotsRemaining} slot", world.Condition("Reconciling").Message, StringComparison.Ordinal);
            world.Run(0.01);
        }

        Assert.Equal(left.OrderDescending(), left);
        Assert.True(left.Distinct().Count() > 3, $"seen: {string.Join(", ", left)}");
        Assert.Contains(world.Events, line => line.StartsWith("Normal Balanced: all slots are where they belong after", StringComparison.Ordinal));
        Assert.DoesNotContain(world.Events, line => line.StartsWith("Warning", StringComparison.Ordinal));
    }

    /// <summary>
    /// A new master has the functions, serves, and has a replica with its copy: a move that starts before leaves an open slot that no client can use (peers: other operators).
    /// </summary>
    [Fact]
    public void No_slot_comes_before_the_new_shard_is_ready_for_it()
    {
        var world = ClusterCase.Formed(shards: 2);
        foreach (var shard in (int[])[0, 1])
        {
            world.Tell(world.Master(shard), "FUNCTION", "RESTORE", "totals");
        }

        var early = new List<string>();
        var opened = 0;
        world.Redis.SyncMinimum = TimeSpan.FromSeconds(8);
        world.Writing = () =>
        {
            if (world.Commands.LastOrDefault() is var seen && IsOpening(seen) && opened++ == 0)
            {
                var newcomer = seen.Process.View;
                early.AddRange(newcomer.IsServing ? [] : ["does not serve"]);
                early.AddRange(newcomer.Keys.Functions.SequenceEqual(["totals"]) ? [] : ["has no functions"]);
                early.AddRange(world.Servers.Any(server => server.View.MasterId == newcomer.Id && server.View.IsInSync) ? [] : ["has no copy"]);
            }
        };

        world.Change(spec => spec with { Shards = 3 });
        world.Settle();

        Assert.NotEqual(0, opened);
        Assert.Empty(early);
        Assert.All(world.Servers, server => Assert.Equal(["totals"], server.View.Keys.Functions));
        world.AssertShape(3, 1);
    }

    /// <summary>A replica that is taken for a master would have the wrong shards drained (peers: another operator).</summary>
    [Fact]
    public void The_highest_index_goes_whoever_is_master_in_it()
    {
        var world = ClusterCase.Formed(shards: 4);
        world.Tell(world.Replica(3), "CLUSTER", "FAILOVER");
        world.Settle();

        world.Change(spec => spec with { Shards = 3 });
        world.Settle();

        world.AssertShape(3, 1);
    }

    [Theory]
    [InlineData(VolumeRetention.Delete)]
    [InlineData(VolumeRetention.Retain)]
    public void Volumes_of_a_removed_shard_go_or_stay_as_asked(VolumeRetention retention)
    {
        var world = ClusterCase.Formed(change: spec => spec with { Storage = new RedisClusterStorage { Size = "1Gi", WhenScaled = retention } });

        world.Change(spec => spec with { Shards = 2 });
        world.Settle();
        world.Wait(5);

        string[] kept = ["data-orders-0-0", "data-orders-0-1", "data-orders-1-0", "data-orders-1-1"];
        Assert.Equal(retention == VolumeRetention.Delete ? kept : [.. kept, "data-orders-2-0", "data-orders-2-1"], world.Caches.Claims.List().Select(claim => claim.Metadata.Name!).Order(StringComparer.Ordinal));
        world.AssertShape(2, 1);
    }

    static bool IsOpening(CommandSeen seen) => seen.Command?.Name == "CLUSTER SETSLOT" && seen.Command.ArgumentText(3) == "IMPORTING";
}
