using Slotwise.Entities;
using Slotwise.Redis;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Simulation.Reconciles.Capacity;

public sealed class BalanceTests
{
    const string Valkey = "valkey:9.1";

    [Theory]
    [InlineData(1, "redis:7.0")]
    [InlineData(2, Valkey)]
    [InlineData(3, "redis:8.4")]
    public void Tenants_are_spread_by_memory_as_planned_under_an_operator_that_dies(int seed, string image)
    {
        var tenants = By(RebalanceMeasure.Memory, image);
        tenants.Draw(seed, 145, 82, 81);
        var planned = tenants.Foresee().Actions.Sum(action => action.Move?.Size.Bytes ?? 0);
        var before = tenants.Bytes[0];
        tenants.World.CrashAtEveryWrite();

        tenants.World.Run(500);

        Tenants.AssertEven(tenants.Bytes);
        Assert.InRange(planned / (before - tenants.Bytes[0]), 0.99, 1.01);
        tenants.World.AssertShape(3, 0);
        tenants.AssertRests();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Traffic_comes_to_rest_and_neither_noise_nor_a_peak_nor_a_reset_moves_a_slot(int seed)
    {
        var (tenants, random) = (By(RebalanceMeasure.Load, Valkey), new Random(seed));
        var (world, slots) = (tenants.World, tenants.Draw(seed, 60, 130, 90));
        var rates = slots.Index()
            .ToDictionary(one => one.Item, one => random.NextDouble() / (one.Index < 20 ? 30 : 90));
        Jitter();

        world.Run(400);

        Tenants.AssertEven(tenants.Loads);
        tenants.AssertRests(Jitter);
        world.Redis.Traffic[slots[0]] = 0.9;
        world.Run(50);
        world.Master(1).Counters.Reset();
        tenants.AssertRests(Jitter);
        Assert.Single(world.Events, line => line.Contains("rebalancing, as the load"));

        void Jitter() => slots.ForEach(at => world.Redis.Traffic[at] = rates[at] * (0.98 + (random.NextDouble() / 25)));
    }

    [Fact]
    public void A_short_peak_of_memory_moves_nothing()
    {
        var tenants = By(RebalanceMeasure.Memory);
        tenants.Draw(1, 60, 60, 60);
        var turn = 0;

        tenants.AssertRests(() => tenants.Set(5, turn++ % 3 == 2 ? 0 : 40 * Tenants.Mega));
    }

    [Fact]
    public void By_slots_a_skew_is_reported_and_308_MiB_fit_into_two_shards_with_even_numbers()
    {
        var tenants = By(RebalanceMeasure.Slots);
        var (world, layout) = (tenants.World, tenants.Layout);
        tenants.Draw(1, 145, 82, 81);
        world.Run(90);
        Assert.Equal(("MemorySkew", "True"), (world.Condition("Skewed").Reason, world.Condition("Balanced").Status));
        Assert.Contains(Diagnose(tenants), finding => finding.Problem.Contains("41 % above the mean"));
        Assert.Equal(layout, tenants.Layout);
        Assert.Empty(tenants.Foresee(shards: 2).Refusals);

        world.Change(spec => spec with { Shards = 2 });
        world.Settle();

        world.AssertShape(2, 0);
        Assert.Equal([8192, 8192], tenants.Layout.Select(slots => slots.Count));
        Tenants.AssertEven(tenants.Bytes);
    }

    [Fact]
    public void A_key_larger_than_a_share_is_named_and_stays()
    {
        var tenants = By(RebalanceMeasure.Memory);
        tenants.Draw(1, 20, 20, 20);
        tenants.Set(16000, 60 * Tenants.Mega, keys: 1);

        tenants.World.Run(250);

        Assert.Equal(tenants.World.Master(2), tenants.World.OwnerOf(16000));
        Assert.Contains("share: slot 16000", tenants.World.Condition("Skewed").Message);
        Assert.Contains(
            Diagnose(tenants), one => one.HashTag == SlotTags.Of(16000) && one.Problem.Contains("have 60"));
        Assert.Contains(tenants.Foresee(shards: 2).Remarks, remark => remark.Contains("may wait for 2 s"));
        tenants.AssertRests();
    }

    [Fact]
    public void Several_sources_fill_one_shard_and_a_large_key_travels_alone()
    {
        var tenants = By(RebalanceMeasure.Slots);
        var world = tenants.World;
        world.Change(spec => spec with { Shards = 4 });
        world.RunUntil(() => world.Servers is [_, _, _, { View.Slots.IsEmpty: false }]);
        var (target, most) = (world.Master(3), 0);
        var large = tenants.Layout.Where(slots => slots.Count > 5000).Select(slots => slots.First()).ToList();
        large.ForEach(slot => tenants.Set(slot, 2 * Tenants.Mega, keys: 1));
        world.Writing = () =>
        {
            var senders = world.Servers.Count(server => !server.View.OpenSlots.Migrating.IsEmpty);
            most = Math.Max(most, senders);
            Assert.False(senders > 1 && large.Exists(target.View.OpenSlots.Importing.Contains));
        };

        world.Settle();

        Assert.InRange(most, 2, 3);
        Assert.All(large, slot => Assert.Equal(target, world.OwnerOf(slot)));
        world.AssertShape(4, 0);
    }

    [Fact]
    public void Without_load_by_slot_memory_stands_in_and_Manual_waits_for_approval()
    {
        var tenants = new Tenants(spec => spec with
        {
            Rebalance = new() { By = RebalanceMeasure.Load, Mode = RebalanceMode.Manual },
        });
        var (world, size) = (tenants.World, 0L);
        tenants.Draw(1, 120, 60, 60);
        world.Run(120);
        Assert.Equal("LoadUnknown", world.Condition("SpecWarning").Reason);
        tenants.AssertRests(() => tenants.Set(5, size += Tenants.Mega));

        world.Annotate(RedisClusterAnnotations.ApproveRebalance.Name, world.Condition("Balanced").Message!.Split('=')[^1]);
        world.Run(30);

        Tenants.AssertEven(tenants.Bytes);
    }

    static Tenants By(RebalanceMeasure by, string image = "redis:7.0") =>
        new(spec => spec with { Rebalance = new() { By = by } }, image);

    static IReadOnlyList<Finding> Diagnose(Tenants tenants) => Checks.Run(new Examination(new(tenants.Glance())));
}
