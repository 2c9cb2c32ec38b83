using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Balancing;

/// <summary>Slots of unequal weight, and the shards that should carry equal parts of it.</summary>
/// <param name="Shards">Each numbered by its place in this list.</param>
/// <param name="Bytes">What a move of each slot costs.</param>
/// <param name="Rooms">The bytes that each shard can take. What it gives does not count, as it may go last.</param>
public sealed record BalanceProblem(
    IReadOnlyList<ShardShare> Shards, SlotWeights Weights, SlotWeights Bytes, IReadOnlyList<double> Rooms)
{
    /// <summary>Slots that move only if their shard is removed.</summary>
    public SlotSet Pinned { get; init; } = SlotSet.Empty;

    /// <summary>The slots that outweigh a whole shard's share, the heaviest first, and the share of the rest.</summary>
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

    /// <summary>Slots that weigh next to nothing even together count as empty. Moves would scatter them.</summary>
    internal BalanceProblem WithoutDust()
    {
        var (weight, bytes) = (Weights.Total / Shards.Count, Bytes.Total / Shards.Count);
        var dust = SlotSet.Of([.. SlotSet.Full.Where(slot => Weights[slot] < weight / 10_000)]);
        return Weights.Of(dust) > weight / 100 || Bytes.Of(dust) > bytes / 100
            ? this
            : this with { Weights = new(slot => dust.Contains(slot) ? 0 : Weights[slot]) };
    }

    /// <summary>The slots with the short runs of empty slots between them, so that they form ranges.</summary>
    internal SlotSet WithGaps(SlotSet slots)
    {
        const int LongestGap = 32;
        var gaps = slots.Ranges
            .Zip(slots.Ranges.Skip(1), (one, next) => SlotSet.FromRange(one.Last + 1, next.First - 1));
        return gaps.Where(gap => gap.Count <= LongestGap && Weights.Of(gap) == 0)
            .Aggregate(slots, (a, b) => a.Union(b));
    }

    /// <summary>An oversized slot counts as one share, so that it gets its shard for itself.</summary>
    internal BalanceProblem WithoutOversized()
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
