using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Balancing;

/// <summary>
/// Feeds usage data to the <see cref="WeightBalancer"/>, and decides when a skew justifies slot moves.
/// </summary>
public static class Weighing
{
    /// <summary>The fraction of maxmemory above which a shard may soon reject writes.</summary>
    public const double NearlyFull = 0.8;

    /// <summary>
    /// The fraction of headroom that a plan may use, because sizes are estimates and clients keep writing.
    /// </summary>
    const double UsableRoom = 0.95;

    /// <summary>
    /// The fraction of maxmemory that moves by load may fill, so that autoscaling does not add a shard.
    /// </summary>
    const double FilledForLoad = 0.7;

    static readonly long UnmovableKey = SlotMove.StallingKey * (long)SlotMove.LongestStall.TotalSeconds;
    static readonly TimeSpan SkewLasts = TimeSpan.FromMinutes(1);
    static readonly TimeSpan UrgentSkewLasts = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Returns <c>spec.rebalance.by</c>, or Memory instead of Load if a master cannot report per-slot load.
    /// </summary>
    public static RebalanceMeasure MeasureOf(ClusterView view) =>
        view.Spec.Rebalance.Measure is var by && by == RebalanceMeasure.Load && !view.Masters.All(master =>
            master.Server.CountsSlotLoad || CountSlotLoad.IsPossible(view, master))
            ? RebalanceMeasure.Memory
            : by;

    public static bool HasLastingMemorySkew(ClusterView view) =>
        view.Observation.At - view.Observation.Usage.SkewedSince
            >= (IsAnyFuller(view, NearlyFull) ? UrgentSkewLasts : SkewLasts);

    /// <summary>Returns the weighted moves for adding or removing shards; null if only slot counts apply.</summary>
    public static IReadOnlyList<SlotTransfer>? PlanScaling(
        ClusterView view, IReadOnlyList<ShardShare> shards, bool rebalance)
    {
        if (view.Observation.Usage.Figures is not { } figures)
        {
            return null;
        }

        var by = MeasureOf(view);
        var byLoad = by == RebalanceMeasure.Load && figures.Load?.Total > Skew.LeastLoad && !IsAnyFuller(view, 0.5);
        var moves = Recall(view, $"scaling {rebalance}", shards, () =>
        {
            // Slots with large keys stay, unless a shard would then remain too heavy.
            var gentle = Describe(view, shards, byLoad, view.AllowsEviction);
            var first = Plan(gentle);
            var heaviest = SlotBalancer.After(shards, first ?? []).Max(shard => gentle.Weights.Of(shard.Slots));
            return gentle.Pinned.IsEmpty || heaviest < 1.25 * gentle.Weights.Total / shards.Count(one => one.Stays)
                ? first
                : Plan(gentle with { Pinned = figures.WithKeysAbove(UnmovableKey) });
        });
        return moves is not null && (!rebalance || SlotBalancer.AreInUse(SlotBalancer.After(shards, moves)))
            ? moves
            : null;

        IReadOnlyList<SlotTransfer>? Plan(BalanceProblem problem) => by == RebalanceMeasure.Slots
            ? WeightBalancer.PlanEvenNumbers(problem, rebalance)
            : WeightBalancer.PlanScaling(problem, rebalance);
    }

    /// <summary>
    /// Returns the moves that reduce a lasting skew; null if there is none, or if they gain too little.
    /// </summary>
    public static IReadOnlyList<SlotTransfer>? PlanAgainstSkew(ClusterView view, IReadOnlyList<ShardShare> shards)
    {
        var (usage, by) = (view.Observation.Usage, MeasureOf(view));
        var skew = by switch
        {
            RebalanceMeasure.Load => Skew.OfLoad(view.Masters, usage.Figures),
            RebalanceMeasure.Memory when HasLastingMemorySkew(view) && usage.Figures?.At >= usage.SkewedSince =>
                Skew.OfMemory(view.Masters),
            _ => null,
        };
        return skew is not { IsNotable: true } ? null : Recall(view, "skew", shards, () =>
        {
            var problem = Describe(view, shards, by == RebalanceMeasure.Load, mayEvict: false);
            var (moves, gain) = WeightBalancer.Plan(problem);
            var after = SlotBalancer.After(shards, moves);
            var rest = Skew.Find([.. after.Select(shard => (shard.Shard, problem.Weights.Of(shard.Slots)))], 0);

            // If the skew remains, require a larger gain, so that noise does not swap two heavy slots back and forth.
            var least = rest is { IsNotable: true }
                ? Math.Max(skew.Mean / 20, moves.Sum(move => problem.Weights.Of(move.Slots)) / 4)
                : skew.Mean / 200;
            return gain > least && SlotBalancer.AreInUse(after) ? moves : null;
        });
    }

    public static bool IsAnyFuller(ClusterView view, double part) =>
        view.Masters.Any(master => master.Server.Info.UsedMemory > part * MemoryRoom.CapacityOf(view, master));

    /// <summary>Caches a plan until the next usage survey or move, as it takes up to some tenths of a second.</summary>
    static IReadOnlyList<SlotTransfer>? Recall(
        ClusterView view, string what, IReadOnlyList<ShardShare> shards, Func<IReadOnlyList<SlotTransfer>?> plan) =>
        view.Lasting.GetOrDerive(
            $"{nameof(Weighing)} {what} {shards.Count(shard => shard.Stays)}",
            (view.Observation.Usage.Figures!.At, view.AllowsEviction, string.Concat(shards)),
            () => ValueTuple.Create(plan())).Item1;

    static BalanceProblem Describe(ClusterView view, IReadOnlyList<ShardShare> shards, bool byLoad, bool mayEvict)
    {
        var figures = view.Observation.Usage.Figures!;

        // An idle slot with keys gets a little weight, so that it is placed where there is memory for it.
        var perByte = byLoad ? figures.Load!.Total / 1000 / Math.Max(1, figures.Bytes.Total) : 0;
        var weights = byLoad ? new(slot => figures.Load![slot] + (perByte * figures.Bytes[slot])) : figures.Bytes;
        return new(shards, weights, figures.Bytes, [.. shards.Select(RoomOf)])
        {
            Pinned = figures.WithKeysAbove(SlotMove.StallingKey),
        };

        double RoomOf(ShardShare shard)
        {
            var master = view.LeaderOf(shard.Shard);
            if (MemoryRoom.CapacityOf(view, master ?? view.Masters[0]) is not { } capacity || mayEvict)
            {
                return long.MaxValue;
            }

            var room = UsableRoom * (MemoryRoom.RoomBehind(view, master) ?? (NearlyFull * capacity));
            var coming = figures.Bytes.Of(shard.Slots.Except(master?.Server.Slots ?? SlotSet.Empty));
            var most = byLoad ? (FilledForLoad * capacity) - (master?.Server.Info.UsedMemory ?? 0) : room;
            return Math.Max(0, Math.Min(room, most) - coming);
        }
    }
}
