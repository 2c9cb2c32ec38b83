using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Balancing;

/// <summary>
/// The input for balancing by weight: slots of unequal weight, and shards that should get equal shares.
/// </summary>
/// <param name="Shards">The shards, each numbered by its index in this list.</param>
/// <param name="Bytes">The size of each slot, which is the cost of moving it.</param>
/// <param name="Headroom">The bytes each shard can receive. Outgoing slots free none, as they may move last.</param>
public sealed record BalanceProblem(
    IReadOnlyList<ShardShare> Shards, SlotWeights Weights, SlotWeights Bytes, IReadOnlyList<double> Headroom)
{
    /// <summary>Slots that balancing moves only if their shard is removed, such as those with huge keys.</summary>
    public SlotSet Pinned { get; init; } = SlotSet.Empty;

    /// <summary>
    /// Returns the slots that exceed a shard's share, heaviest first, and the share of the other shards.
    /// </summary>
    static (IReadOnlyList<int> Slots, double Share) FindOversized(SlotWeights weights, int shards)
    {
        var (found, left) = (new List<int>(), weights.Total);
        foreach (var slot in SlotSet.Full.OrderByDescending(slot => weights[slot]).Take(shards - 1))
        {
            if (weights[slot] * 100 > Math.Max(0, left) / (shards - found.Count) * (100 + Skew.TolerancePercent))
            {
                found.Add(slot);
                left -= weights[slot];
            }
        }

        return (found, Math.Max(0, left) / (shards - found.Count));
    }

    /// <summary>
    /// Zeroes the weights (size or load) of the lightest slots if they are negligible even in total, so that balancing
    /// does not scatter them over the shards.
    /// </summary>
    internal BalanceProblem WithoutNegligible()
    {
        var (weight, bytes) = (Weights.Total / Shards.Count, Bytes.Total / Shards.Count);
        var negligible = SlotSet.Of([.. SlotSet.Full.Where(slot => Weights[slot] < weight / 10_000)]);
        return Weights.Of(negligible) > weight / 100 || Bytes.Of(negligible) > bytes / 100
            ? this
            : this with { Weights = new(slot => negligible.Contains(slot) ? 0 : Weights[slot]) };
    }

    /// <summary>Adds the short runs of empty slots between these slots, so that they move as ranges.</summary>
    internal SlotSet FillGaps(SlotSet slots)
    {
        const int MaxGap = 32;
        var gaps = slots.Ranges
            .Zip(slots.Ranges.Skip(1), (one, next) => SlotSet.FromRange(one.Last + 1, next.First - 1));
        return gaps.Where(gap => gap.Count <= MaxGap && Weights.Of(gap) == 0)
            .Aggregate(slots, (a, b) => a.Union(b));
    }

    /// <summary>
    /// Caps an oversized slot's weight (size or load) at what one shard should carry, so that the slot gets a shard to
    /// itself.
    /// </summary>
    internal BalanceProblem CapOversized()
    {
        var (slots, share) = FindOversized(Weights, Shards.Count(shard => shard.Stays));
        var (all, counted) = (SlotSet.Of([.. slots]), Math.Max(share, 1));
        var kept = Shards.SelectMany(shard => slots.Where(shard.Slots.Contains).Take(1));
        return this with
        {
            Weights = new(slot => all.Contains(slot) ? counted : Weights[slot]),
            Pinned = Pinned.Union(SlotSet.Of([.. kept])),
        };
    }
}
