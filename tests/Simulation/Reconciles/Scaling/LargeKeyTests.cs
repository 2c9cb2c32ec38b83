using System.Globalization;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>Keys for which two servers stand still.</summary>
public sealed class LargeKeyTests
{
    const int Configured = 15000;
    const long Megabyte = 1 << 20;

    /// <summary>Also when two shards have such keys: the one that is done first would make everybody impatient in the middle of the other.</summary>
    [Theory]
    [InlineData(2, 1)]
    [InlineData(4, 2)]
    public void All_nodes_are_patient_while_a_large_key_moves_and_only_then(int before, int after)
    {
        var world = Formed(before);
        var large = Enumerable.Range(after, before - after).Select(shard => Enlarge(world, shard, 400 * Megabyte)).ToList();
        var patience = new List<double>();
        world.Writing = () =>
        {
            if (large.Any(key => Moves(world.Commands.LastOrDefault(), key)))
            {
                Assert.Contains(Enumerable.Range(after, before - after), shard => world.Note($"orders-{shard}", RaisedTimeout.Annotation.Name)?.StartsWith($"{Configured} since ", StringComparison.Ordinal) == true);
                patience.AddRange(world.Servers.Select(server => server.Config.NodeTimeout.TotalMilliseconds));
            }
        };

        world.Change(spec => spec with { Shards = after });
        world.Settle();

        Assert.NotEmpty(patience);
        Assert.InRange(patience.Min(), 30_000, double.MaxValue);
        AssertRestored(world);
        world.AssertWhole(after, 1);
    }

    [Fact]
    public void A_key_that_would_take_too_long_stays_and_the_user_is_told()
    {
        var world = Formed(2);
        var large = Enlarge(world, shard: 1, 4000 * Megabyte);
        var slot = SlotHash.Of(large);

        world.Change(spec => spec with { Shards = 1 });
        world.RunUntil(() => world.Condition("Stalled").Status == "True");
        world.Run(20);

        Assert.Equal(SlotSet.Of(slot), world.OwnerOf(slot).View.Slots);
        Assert.Equal("KeyTooLarge", world.Condition("Stalled").Reason);
        Assert.Contains($"slot {slot}", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.DoesNotContain(large, world.Condition("Stalled").Message, StringComparison.Ordinal);
        AssertRestored(world);
        world.AssertServed();
    }

    /// <summary>Law 8: whatever was raised is lowered again by whoever comes next.</summary>
    [Fact]
    public void An_operator_that_dies_at_any_write_leaves_no_raised_timeout()
    {
        var world = Formed(2);
        Enlarge(world, shard: 1, 400 * Megabyte);
        world.CrashAtEveryWrite();

        world.Change(spec => spec with { Shards = 1 });
        world.Settle();

        AssertRestored(world);
        world.AssertWhole(1, 1);
    }

    /// <summary>An earlier move could not undo it: that must not become what is gone back to.</summary>
    [Fact]
    public void A_time_out_that_stayed_raised_is_not_taken_for_the_one_to_go_back_to()
    {
        var world = Formed(2);
        Enlarge(world, shard: 1, 400 * Megabyte);
        world.Change(spec => spec with { Shards = 1 });
        world.Writing = () =>
        {
            if (world.Commands.LastOrDefault() is { Command.Name: "CLUSTER SETSLOT" })
            {
                // Since the pass has looked.
                world.Writing = null;
                Assert.All(world.Servers, server => Assert.Null(server.Config.Set([("cluster-node-timeout", "40000")])));
            }
        };

        world.Settle();

        AssertRestored(world);
        world.AssertWhole(1, 1);
    }

    static ClusterCase Formed(int shards) => ClusterCase.Formed(shards, keys: 40, change: spec => spec with { Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) });

    /// <summary>Writes a key to a shard that says to be that large.</summary>
    static string Enlarge(ClusterCase world, int shard, long size)
    {
        var master = world.Master(shard);
        var key = world.NewKey(master.View.Slots.Last());
        world.Write(master, key);
        world.Tell(master, "RESTORE", key, 0, string.Create(CultureInfo.InvariantCulture, $"{size}:value of {key}"), "REPLACE");
        world.Wait(0.1);
        return key;
    }

    static bool Moves(CommandSeen seen, string key) => seen.Command?.Name == "MIGRATE" && Enumerable.Range(0, seen.Command.Arguments.Length).Any(index => seen.Command.ArgumentText(index) == key);

    static void AssertRestored(ClusterCase world)
    {
        Assert.All(world.Servers, server => Assert.Equal(Configured, server.Config.NodeTimeout.TotalMilliseconds));
        Assert.All(world.Caches.StatefulSets.List(), set => Assert.False(set.Metadata.Annotations?.ContainsKey(RaisedTimeout.Annotation.Name) == true));
    }
}
