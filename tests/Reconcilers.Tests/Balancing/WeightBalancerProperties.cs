using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Balancing;

public sealed class WeightBalancerProperties
{
    const double Mega = 1 << 20;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Small_cases_are_balanced_wherever_any_layout_is_for_at_most_1_3_times_its_bytes(bool byLoad)
    {
        var solvable = 0;
        for (var seed = 0; seed < 150; seed++)
        {
            var random = new Random(seed);
            var (count, staying) = (random.Next(5, 10), random.Next(2, 4));
            var owners = random.GetItems<int>([.. Enumerable.Range(0, staying + (seed % 2))], count);
            var bytes = Draw();
            var problem = new BalanceProblem(
                [.. Enumerable.Range(0, staying + 1).Select(at => new ShardShare(at, SlotsOf(at), at < staying))],
                byLoad ? Draw() : bytes,
                bytes,
                [.. Enumerable.Range(0, staying + 1).Select(_ => random.Next(60, 400) * Mega)]);
            if (FindFewestBytes(problem, owners, staying) is { } fewest)
            {
                solvable++;
                AssertGood(problem, WeightBalancer.Plan(problem).Transfers, fewest, seed);
            }

            SlotWeights Draw() => new(slot => slot < count ? random.Next(1, 100) * Mega : 0);

            SlotSet SlotsOf(int shard) => SlotSet.Of([.. Enumerable.Range(0, count).Where(at => owners[at] == shard)]);
        }

        Assert.InRange(solvable, 80, 150);
    }

    [Theory]
    [InlineData(3, 5, 60)]
    [InlineData(4, 3, 60)]
    [InlineData(12, 20, 2000)]
    [InlineData(400, 500, SlotSet.SlotCount)]
    public void Large_cases_move_little_more_than_a_fluid_would_and_then_rest(int before, int after, int tenants)
    {
        for (var seed = 0; seed < 3; seed++)
        {
            var problem = Tenants(seed, before, after, tenants);
            var mean = problem.Bytes.Total / after;
            var fluid = problem.Shards.Sum(shard => !shard.Stays ? problem.Bytes.Of(shard.Slots) : 0);
            fluid = Math.Max(fluid, problem.Shards.Take(after)
                .Sum(shard =>
                    Math.Max(0, (mean * (1 - WeightBalancer.TargetDeviation)) - problem.Bytes.Of(shard.Slots))));

            var moves = WeightBalancer.PlanScaling(problem, rebalance: true);

            AssertGood(problem, moves, fluid, seed);
            Assert.Empty(
                WeightBalancer.Plan(problem with { Shards = SlotBalancer.After(problem.Shards, moves) }).Transfers);
        }
    }

    [Theory]
    [InlineData(3, 2)]
    [InlineData(3, 4)]
    public void Even_numbers_stay_even_and_no_more_slots_move(int before, int after)
    {
        for (var seed = 0; seed < 5; seed++)
        {
            var problem = Tenants(seed, before, after, tenants: 60);
            var (moves, blind) =
                (WeightBalancer.PlanEqualCounts(problem, true)!, SlotBalancer.Plan(problem.Shards, true));

            var shards = SlotBalancer.After(problem.Shards, moves);
            Assert.Equal(SlotBalancer.Targets(problem.Shards, true), shards.Select(shard => shard.Slots.Count));
            Assert.Equal(blind.Sum(move => move.Slots.Count), moves.Sum(move => move.Slots.Count));
            Assert.InRange(shards.Max(shard => problem.Bytes.Of(shard.Slots)) * after / problem.Bytes.Total, 1, 1.1);
        }
    }

    [Fact]
    public void An_oversized_slot_stays_and_the_other_shards_share_the_rest_in_few_ranges()
    {
        var bytes = new SlotWeights(slot => slot == 7 ? 900 * Mega : 10_000);
        var problem = Tenants(0, 3, 3, 1) with { Weights = bytes, Bytes = bytes };

        var shards = SlotBalancer.After(problem.Shards, WeightBalancer.Plan(problem).Transfers);

        Assert.True(shards[0].Slots.Contains(7));
        Assert.All(shards.Skip(1), shard => Assert.InRange(shard.Slots.Count, 7370, 9010));
        Assert.InRange(shards.Sum(shard => shard.Slots.Ranges.Count()), 3, 20);
    }

    static BalanceProblem Tenants(int seed, int before, int after, int tenants)
    {
        var random = new Random(seed);
        var bytes = new SlotWeights(_ => random.Next(SlotSet.SlotCount) < tenants ? Mega * random.Next(1, 12) : 0);
        var shares = SlotPartition.Split(before);
        var shards = Enumerable.Range(0, Math.Max(before, after))
            .Select(at => new ShardShare(at, shares.ElementAtOrDefault(at) ?? SlotSet.Empty, at < after));
        return new([.. shards], bytes, bytes, [.. shards.Select(_ => 1e12)]);
    }

    static void AssertGood(BalanceProblem problem, IReadOnlyList<SlotTransfer> moves, double fewestBytes, int seed)
    {
        var mean = problem.Weights.Total / problem.Shards.Count(shard => shard.Stays);
        foreach (var (shard, slots, stays) in SlotBalancer.After(problem.Shards, moves))
        {
            var part = problem.Weights.Of(slots) / mean;
            Assert.True(stays ? part is >= 0.9 and <= 1.1 : slots.IsEmpty, $"seed {seed}: shard {shard} has {part}");
            Assert.InRange(BytesOf(moves.Where(move => move.To == shard)), 0, problem.Headroom[shard]);
        }

        Assert.True(BytesOf(moves) <= 1.3 * fewestBytes, $"seed {seed}: {BytesOf(moves) / fewestBytes} times");

        double BytesOf(IEnumerable<SlotTransfer> some) => some.Sum(move => problem.Bytes.Of(move.Slots));
    }

    /// <summary>Tries every layout; null if none is balanced and fits.</summary>
    static double? FindFewestBytes(BalanceProblem problem, int[] owners, int shards)
    {
        var mean = problem.Weights.Total / shards;
        return Enumerable.Range(0, (int)Math.Pow(shards, owners.Length)).Min(layout =>
        {
            var (weights, incoming) = (new double[shards], new double[shards]);
            for (var slot = 0; slot < owners.Length; slot++, layout /= shards)
            {
                weights[layout % shards] += problem.Weights[slot];
                incoming[layout % shards] += layout % shards == owners[slot] ? 0 : problem.Bytes[slot];
            }

            return weights.All(weight => Math.Abs(weight - mean) <= mean * WeightBalancer.TargetDeviation)
                && incoming.Zip(problem.Headroom).All(shard => shard.First <= shard.Second)
                    ? incoming.Sum()
                    : (double?)null;
        });
    }
}
