using FsCheck;
using FsCheck.Fluent;
using Slotwise.Reconcilers.Balancing;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Balancing;

/// <summary>What holds for any number of shards, however slots are spread over them.</summary>
public sealed class SlotBalancerProperties
{
    static readonly Config Often = Config.QuickThrowOnFailure.WithMaxTest(100).WithReplay(1, 1);

    /// <summary>
    /// Clusters of up to 12 shards, some to be emptied. Every slot belongs to a shard, in patches or slot by slot.
    /// </summary>
    static Arbitrary<Case> Cases { get; } = (
        from stay in Gen.Elements(true, true, false).NonEmptyListOf()
        let count = Math.Min(stay.Count, 12)
        from owners in Gen.Choose(0, count - 1).ArrayOf(64)
        from patch in Gen.Elements(1, 16, 256)
        from rebalance in Gen.Elements(true, false)
        select new Case(Build([.. stay.Take(count)], owners, patch), rebalance)).ToArbitrary();

    [Fact]
    public void Every_slot_stays_and_targets_are_met() => Check(test =>
    {
        var targets = SlotBalancer.Targets(test.Shards, test.Rebalance);
        var after = Apply(test.Shards, SlotBalancer.Plan(test.Shards, test.Rebalance), int.MaxValue);

        Assert.Equal(SlotSet.SlotCount, targets.Sum());
        Assert.Equal(targets, after.Select(shard => shard.Slots.Count));
        Assert.Equal(SlotSet.Full, after.Aggregate(SlotSet.Empty, (all, shard) => all.Union(shard.Slots)));
    });

    [Fact]
    public void No_plan_that_shares_out_as_fairly_moves_fewer_slots() => Check(test =>
    {
        var staying = test.Shards.Count(shard => shard.Stays);
        if (!test.Rebalance || staying == 0)
        {
            return;
        }

        // A shard above its rounded share may keep one of the slots that rounding left over, and no more can be saved.
        var rounded = test.Shards.Select(shard => shard.Stays ? SlotSet.SlotCount / staying : 0).ToList();
        var surplus = test.Shards.Zip(rounded, (shard, share) => Math.Max(0, shard.Slots.Count - share)).Sum();
        var above = test.Shards.Where((shard, index) => shard.Stays && shard.Slots.Count > rounded[index]).Count();
        var fewest = surplus - Math.Min(SlotSet.SlotCount - rounded.Sum(), above);

        Assert.Equal(fewest, SlotBalancer.Plan(test.Shards, rebalance: true).Sum(transfer => transfer.Slots.Count));
    });

    [Fact]
    public void Planned_again_half_way_no_slot_moves_twice() =>
        Prop.ForAll(Cases, Gen.Choose(0, 3000).ListOf().ToArbitrary(), (test, parts) =>
        {
            var shards = test.Shards;
            var planned = SlotBalancer.Plan(shards, test.Rebalance).Sum(transfer => transfer.Slots.Count);
            var moved = SlotSet.Empty;
            foreach (var part in parts)
            {
                var transfers = SlotBalancer.Plan(shards, test.Rebalance);
                var movedNow = transfers.Select(transfer => transfer.Slots.Take(part))
                    .Aggregate(SlotSet.Empty, (all, slots) => all.Union(slots));
                Assert.False(movedNow.Overlaps(moved), "a slot moved twice");
                moved = moved.Union(movedNow);
                shards = Apply(shards, transfers, part);
            }

            var left = SlotBalancer.Plan(shards, test.Rebalance).Sum(transfer => transfer.Slots.Count);
            Assert.Equal(planned, moved.Count + left);
        }).Check(Often);

    /// <summary>After any part of each transfer the rest is planned as before, so that ranges stay whole.</summary>
    [Fact]
    public void Planned_again_half_way_each_slot_goes_where_it_would_have_gone() =>
        Prop.ForAll(Cases, Gen.Choose(0, 3000).ArrayOf(8).ToArbitrary(), (test, parts) =>
        {
            var before = SlotBalancer.Plan(test.Shards, test.Rebalance);
            List<SlotTransfer> made =
            [
                .. before.Select((transfer, index) => transfer with { Slots = transfer.Slots.Take(parts[index % 8]) }),
            ];
            var shards = Apply(test.Shards, made, int.MaxValue);
            var targets = SlotBalancer.Targets(test.Shards, test.Rebalance);
            if (!SlotBalancer.Targets(shards, test.Rebalance).SequenceEqual(targets))
            {
                return; // another shard gets one of the slots that rounding left over
            }

            var rest = before.Zip(made, (all, part) => all with { Slots = all.Slots.Except(part.Slots) });
            Assert.Equal(rest.Where(transfer => !transfer.Slots.IsEmpty), SlotBalancer.Plan(shards, test.Rebalance));
        }).Check(Often);

    [Fact]
    public void Without_rebalancing_only_surplus_shards_give_and_the_smallest_receive() => Check(test =>
    {
        if (!test.Shards.Any(shard => shard.Stays))
        {
            return;
        }

        var transfers = SlotBalancer.Plan(test.Shards, rebalance: false);
        var after = Apply(test.Shards, transfers, int.MaxValue);

        Assert.All(transfers, transfer => Assert.False(test.Shards[transfer.From].Stays));
        Assert.All(after, shard => Assert.True(shard.Stays || shard.Slots.IsEmpty));

        // No shard that received slots has more than another one, except by rounding.
        foreach (var receiver in transfers.Select(transfer => after[transfer.To]).Distinct())
        {
            Assert.All(after.Where(other => other.Stays), other => Assert.True(
                receiver.Slots.Count - 1 <= other.Slots.Count + 1,
                $"{receiver} received before {other}"));
        }
    });

    [Fact]
    public void The_order_of_the_shards_makes_no_difference() => Check(test => Assert.Equal(
        SlotBalancer.Plan(test.Shards, test.Rebalance),
        SlotBalancer.Plan([.. test.Shards.Reverse()], test.Rebalance)));

    static void Check(Action<Case> holds) => Prop.ForAll(Cases, holds).Check(Often);

    static List<ShardShare> Apply(IReadOnlyList<ShardShare> shards, IReadOnlyList<SlotTransfer> transfers, int part) =>
    [
        .. shards.Select(shard => shard with
        {
            Slots = transfers.Aggregate(shard.Slots, (slots, transfer) =>
                transfer.From == shard.Shard ? slots.Except(transfer.Slots.Take(part))
                : transfer.To == shard.Shard ? slots.Union(transfer.Slots.Take(part))
                : slots),
        }),
    ];

    static List<ShardShare> Build(IReadOnlyList<bool> stay, int[] owners, int patch)
    {
        var slots = stay.Select(_ => new SlotSetBuilder()).ToList();
        for (var slot = 0; slot < SlotSet.SlotCount; slot++)
        {
            slots[owners[slot / patch % owners.Length]].Add(slot);
        }

        return [.. stay.Select((stays, shard) => new ShardShare(shard, slots[shard].Build(), stays))];
    }

    sealed record Case(IReadOnlyList<ShardShare> Shards, bool Rebalance);
}
