using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Balancing;

/// <summary>
/// Plans slot moves from each slot's measured size or load, and decides when an imbalance justifies them.
/// </summary>
public static class UsageBalancing
{
    /// <summary>The fraction of maxmemory above which a shard may soon reject writes.</summary>
    public const double NearlyFull = 0.8;

    /// <summary>
    /// The fraction of a shard's free memory that planned slot moves may fill, because slot sizes are estimates and
    /// clients keep writing.
    /// </summary>
    const double UsableHeadroom = 0.95;

    /// <summary>
    /// The fraction of maxmemory up to which balancing by load may fill a shard. More could make autoscaling add one.
    /// </summary>
    const double MaxFillByLoad = 0.7;

    static readonly long UnmovableKeySize = SlotMove.BytesPerStallSecond * (long)SlotMove.StallLimit.TotalSeconds;
    static readonly TimeSpan MinSkewDuration = TimeSpan.FromMinutes(1);
    static readonly TimeSpan MinUrgentSkewDuration = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Returns <c>spec.rebalance.by</c>, or Memory instead of Load if a master cannot report per-slot load.
    /// </summary>
    public static RebalanceMeasure MeasureOf(ClusterView view) =>
        view.Spec.Rebalance.Measure is var by && by == RebalanceMeasure.Load && !view.Masters.All(master =>
            master.Server.CountsSlotLoad || EnableSlotStats.IsPossible(view, master))
            ? RebalanceMeasure.Memory
            : by;

    public static bool HasLastingMemorySkew(ClusterView view) =>
        view.Observation.At - view.Observation.Usage.SkewedSince
            >= (IsAnyMasterAbove(view, NearlyFull) ? MinUrgentSkewDuration : MinSkewDuration);

    /// <summary>
    /// Plans the slot moves for adding or removing shards by the slots' size or load; null if the caller should balance
    /// by slot count instead.
    /// </summary>
    public static IReadOnlyList<SlotTransfer>? PlanScaling(
        ClusterView view, IReadOnlyList<ShardShare> shards, bool rebalance)
    {
        if (view.Observation.Usage.Metrics is not { } metrics)
        {
            return null;
        }

        var by = MeasureOf(view);
        var byLoad = by == RebalanceMeasure.Load && metrics.Load?.Total > Skew.MinLoad && !IsAnyMasterAbove(view, 0.5);
        var moves = GetOrPlan(view, $"scaling {rebalance}", shards, () =>
        {
            // Slots with large keys are not moved, unless a shard would then remain too large or too busy.
            var pinningLargeKeys = BuildProblem(view, shards, byLoad, view.AllowsEviction);
            var first = Plan(pinningLargeKeys);
            var heaviest = SlotBalancer.After(shards, first ?? [])
                .Max(shard => pinningLargeKeys.Weights.Of(shard.Slots));
            return pinningLargeKeys.Pinned.IsEmpty
                || heaviest < 1.25 * pinningLargeKeys.Weights.Total / shards.Count(one => one.Stays)
                ? first
                : Plan(pinningLargeKeys with
                {
                    Pinned = metrics.WithKeysAbove(UnmovableKeySize).Union(KeyFit.FindUnmovableSlots(view)),
                });
        });
        return moves is not null && (!rebalance || SlotBalancer.OwnersMatchSpec(SlotBalancer.After(shards, moves)))
            ? moves
            : null;

        IReadOnlyList<SlotTransfer>? Plan(BalanceProblem problem) => by == RebalanceMeasure.Slots
            ? WeightBalancer.PlanEqualCounts(problem, rebalance)
            : WeightBalancer.PlanScaling(problem, rebalance);
    }

    /// <summary>
    /// Returns slot moves that reduce a lasting imbalance of memory or load between shards; null if there is none, or
    /// if they gain too little.
    /// </summary>
    public static IReadOnlyList<SlotTransfer>? PlanSkewCorrection(ClusterView view, IReadOnlyList<ShardShare> shards)
    {
        var (usage, by) = (view.Observation.Usage, MeasureOf(view));
        var skew = by switch
        {
            RebalanceMeasure.Load => Skew.OfLoad(view.Masters, usage.Metrics),
            RebalanceMeasure.Memory when HasLastingMemorySkew(view) && usage.Metrics?.At >= usage.SkewedSince =>
                Skew.OfMemory(view.Masters),
            _ => null,
        };
        return skew is not { IsNotable: true } ? null : GetOrPlan(view, "skew", shards, () =>
        {
            var problem = BuildProblem(view, shards, by == RebalanceMeasure.Load, mayEvict: false);
            var (moves, gain) = WeightBalancer.Plan(problem);
            var after = SlotBalancer.After(shards, moves);
            var rest = Skew.Find([.. after.Select(shard => (shard.Shard, problem.Weights.Of(shard.Slots)))], 0);

            // If shards stay unbalanced, require a larger gain, so that noise does not swap heavy slots back and forth.
            var minGain = rest is { IsNotable: true }
                ? Math.Max(skew.Mean / 20, moves.Sum(move => problem.Weights.Of(move.Slots)) / 4)
                : skew.Mean / 200;
            return gain > minGain && SlotBalancer.OwnersMatchSpec(after) ? moves : null;
        });
    }

    public static bool IsAnyMasterAbove(ClusterView view, double fraction) =>
        view.Masters.Any(master => master.Server.Info.UsedMemory > fraction * MemoryHeadroom.CapacityOf(view, master));

    /// <summary>
    /// Caches planned slot moves until slots are measured again or move, as planning can take tenths of a second.
    /// </summary>
    static IReadOnlyList<SlotTransfer>? GetOrPlan(
        ClusterView view, string what, IReadOnlyList<ShardShare> shards, Func<IReadOnlyList<SlotTransfer>?> plan) =>
        view.Cache.GetOrCompute(
            $"{nameof(UsageBalancing)} {what} {shards.Count(shard => shard.Stays)}",
            (view.Observation.Usage.Metrics!.At, view.AllowsEviction, string.Concat(shards),
                KeyFit.FindUnmovableSlots(view)),
            () => ValueTuple.Create(plan())).Item1;

    static BalanceProblem BuildProblem(ClusterView view, IReadOnlyList<ShardShare> shards, bool byLoad, bool mayEvict)
    {
        var metrics = view.Observation.Usage.Metrics!;

        // An idle slot with keys gets a little weight, so that it is placed where there is memory for it.
        var perByte = byLoad ? metrics.Load!.Total / 1000 / Math.Max(1, metrics.Bytes.Total) : 0;
        var weights = byLoad ? new(slot => metrics.Load![slot] + (perByte * metrics.Bytes[slot])) : metrics.Bytes;
        return new(shards, weights, metrics.Bytes, [.. shards.Select(HeadroomOf)])
        {
            Pinned = metrics.WithKeysAbove(SlotMove.BytesPerStallSecond).Union(KeyFit.FindUnmovableSlots(view)),
        };

        double HeadroomOf(ShardShare shard)
        {
            var master = view.LeaderOf(shard.Shard);
            if (MemoryHeadroom.CapacityOf(view, master ?? view.Masters[0]) is not { } capacity || mayEvict)
            {
                return long.MaxValue;
            }

            var headroom = UsableHeadroom * (MemoryHeadroom.OfShard(view, master) ?? (NearlyFull * capacity));
            var coming = metrics.Bytes.Of(shard.Slots.Except(master?.Server.Slots ?? SlotSet.Empty));
            var most = byLoad ? (MaxFillByLoad * capacity) - (master?.Server.Info.UsedMemory ?? 0) : headroom;
            return Math.Max(0, Math.Min(headroom, most) - coming);
        }
    }
}
