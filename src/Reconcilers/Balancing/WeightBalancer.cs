namespace Slotwise.Reconcilers.Balancing;

/// <summary>Pure functions that balance slots by weight, that is, by size or load.</summary>
public static class WeightBalancer
{
    /// <summary>
    /// How far balancing lets a shard's size or load deviate from the mean, as a fraction. It is below the deviation
    /// that triggers balancing, so that balancing does not start again at once.
    /// </summary>
    public const double TargetDeviation = 0.09;

    /// <summary>A more even slot plan wins if it moves at most this many times the cheapest plan's bytes.</summary>
    const double MaxCostFactor = 1.2;

    static readonly double[] TighterDeviations = [0.01, 0.04, 0.07];

    /// <summary>
    /// Plans moves that bring every shard close to the mean weight. Slots without weight are ignored.
    /// </summary>
    /// <returns>The moves, and how much they reduce the weight outside <see cref="TargetDeviation"/>.</returns>
    public static (IReadOnlyList<SlotTransfer> Transfers, double Gain) Plan(BalanceProblem problem)
    {
        problem = problem.WithoutNegligible().CapOversized();
        var cheapest = Solve(problem, TargetDeviation);

        // Prefer moving a few heavy slots to thousands of light ones, which would fragment the slot ranges.
        var light = SlotSet.Of([.. cheapest.Movable.Where(slot => !cheapest.IsHeavy(slot))]);
        var coarse = problem with { Pinned = problem.Pinned.Union(light) };
        var closer = TighterDeviations.Append(TargetDeviation).Where(_ => !light.IsEmpty)
            .Select(deviation => (Problem: coarse, TargetDeviation: deviation))
            .Concat(TighterDeviations.Select(deviation => (Problem: problem, TargetDeviation: deviation)))
            .Where(_ => cheapest.Excess <= cheapest.Epsilon)
            .Select(other => Solve(other.Problem, other.TargetDeviation))
            .FirstOrDefault(one => one.Excess <= one.Epsilon && one.MovedBytes <= MaxCostFactor * cheapest.MovedBytes);
        var moves =
            from move in (closer ?? cheapest).Transfers
            let free = problem.Shards[move.From].Slots.Except(problem.Pinned).Union(move.Slots)
            select move with { Slots = problem.FillGaps(move.Slots).Intersect(free) };
        return ([.. moves], new SlotLayout(problem, TargetDeviation).Excess - cheapest.Excess);
    }

    /// <summary>
    /// Balances by weight like <see cref="Plan"/>, and also spreads empty slots by count, for future keys.
    /// </summary>
    /// <param name="rebalance">See <see cref="SlotBalancer.Targets"/>.</param>
    public static IReadOnlyList<SlotTransfer> PlanScaling(BalanceProblem problem, bool rebalance)
    {
        var (shards, plain) = (problem.Shards, problem.WithoutNegligible());
        var keeping = shards.Where(shard => shard.Stays && !rebalance);
        var (moves, _) = Plan(problem with { Pinned = keeping.Aggregate(problem.Pinned, (a, b) => a.Union(b.Slots)) });
        var weighty = SlotSet.Of([.. SlotSet.Full.Where(slot => plain.Weights[slot] > 0)]);
        var placed = SlotBalancer.After(shards, moves).Aggregate(
            SlotSet.Empty, (all, one) => all.Union(plain.FillGaps(one.Slots.Intersect(weighty)).Intersect(one.Slots)));
        return Join(moves, SlotBalancer.Plan(Only(shards, placed.Complement()), rebalance));
    }

    /// <summary>
    /// Gives every shard the slot count that <see cref="SlotBalancer"/> would. Heavy slots are placed by weight, and
    /// light ones make up the counts. Returns null if no slot is heavy, or too few are light.
    /// </summary>
    public static IReadOnlyList<SlotTransfer>? PlanEqualCounts(BalanceProblem problem, bool rebalance)
    {
        problem = problem.WithoutNegligible();
        var (shards, notable) = (problem.Shards, 4 * problem.Weights.Total / SlotSet.SlotCount);
        var light = SlotSet.Of([.. SlotSet.Full.Where(at => problem.Weights[at] <= notable)]).Except(problem.Pinned);
        if (light.IsFull)
        {
            return null;
        }

        var targets = SlotBalancer.Targets(shards, rebalance);
        var even = SlotBalancer.Plan(shards, rebalance);
        var expected = even.Select(move => move with { Slots = move.Slots.Intersect(light) }).ToList();
        var keeping = shards.Where(shard => shard.Slots.Count <= targets[shard.Shard]);
        var (heavy, _) = Plan(problem with
        {
            Shards = SlotBalancer.After(shards, expected),
            Pinned = keeping.Aggregate(light.Union(problem.Pinned), (pinned, shard) => pinned.Union(shard.Slots)),
            Headroom = [.. problem.Headroom.Select(HeadroomForHeavy)],
        });

        var placed = SlotBalancer.After(shards, heavy);
        List<int> wanted = [.. placed.Select(shard => targets[shard.Shard] - shard.Slots.Except(light).Count)];
        return wanted.Min() < 0 ? null : Join(heavy, SlotBalancer.Plan(Only(shards, light), wanted));

        double HeadroomForHeavy(double headroom, int shard) =>
            expected.FindAll(move => move.To == shard) is [_, ..] incoming
                ? Math.Max(0, headroom - incoming.Sum(move => problem.Bytes.Of(move.Slots)))
                : 0;
    }

    static SlotLayout Solve(BalanceProblem problem, double deviation)
    {
        var layout = new SlotLayout(problem, deviation);
        new GreedyBalance(layout).Run();
        new ExactBalance(layout).Run();
        return layout;
    }

    static List<ShardShare> Only(IReadOnlyList<ShardShare> shards, SlotSet slots) =>
        [.. shards.Select(shard => shard with { Slots = shard.Slots.Intersect(slots) })];

    static List<SlotTransfer> Join(IEnumerable<SlotTransfer> some, IEnumerable<SlotTransfer> others) =>
    [
        .. from move in some.Concat(others)
           group move.Slots by (move.From, move.To) into pair
           orderby pair.Key
           select new SlotTransfer(pair.Key.From, pair.Key.To, pair.Aggregate((one, other) => one.Union(other))),
    ];
}
