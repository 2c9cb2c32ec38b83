using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Balancing;

/// <summary>Slots of unequal weight, and the shards that should carry equal parts of it.</summary>
/// <param name="Shards">Each numbered by its place in this list.</param>
/// <param name="Bytes">What a move of each slot costs.</param>
/// <param name="Rooms">The bytes that each shard can take. What it gives away does not count, as it may go last.</param>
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
