namespace Slotwise.Reconcilers.Balancing;

/// <summary>
/// Decides which slots go where, so that every shard owns its share and as few slots as possible move. A plan made
/// half-way contains the rest of the moves and no others: no slot moves twice, and nothing has to be remembered.
/// </summary>
public static class SlotBalancer
{
    /// <summary>How many slots each shard should own, in the order of <paramref name="shards"/>.</summary>
    /// <param name="shards">The shards, each once.</param>
    /// <param name="rebalance">
    /// Whether any shard may give slots. If not, only those to be emptied do, and shards with few slots receive them
    /// first.
    /// </param>
    public static IReadOnlyList<int> Targets(IReadOnlyList<ShardShare> shards, bool rebalance)
    {
        var sharing = shards.Where(shard => shard.Stays).ToList();
        if (sharing.Count == 0)
        {
            return [.. shards.Select(shard => shard.Slots.Count)];
        }

        var slots = shards.Sum(shard => shard.Slots.Count);
        var targets = new SortedDictionary<int, int>();
        if (!rebalance)
        {
            // Shards above their share keep what they have. That lowers the share of the others, so look again.
            while (sharing.FindAll(shard => shard.Slots.Count * sharing.Count > slots) is { Count: > 0 } full)
            {
                foreach (var shard in full)
                {
                    targets[shard.Shard] = shard.Slots.Count;
                    slots -= shard.Slots.Count;
                    sharing.Remove(shard);
                }
            }
        }

        // Slots left over by rounding go, one each, to the shards with the most slots: their targets stay the same
        // half-way, or the next plan would move a slot back.
        var largestFirst = sharing.OrderByDescending(shard => shard.Slots.Count).ThenBy(shard => shard.Shard);
        foreach (var (rank, shard) in largestFirst.Index())
        {
            targets[shard.Shard] = (slots / sharing.Count) + (rank < slots % sharing.Count ? 1 : 0);
        }

        return [.. shards.Select(shard => targets.GetValueOrDefault(shard.Shard))];
    }

    /// <summary>The transfers that bring every shard to its target.</summary>
    public static IReadOnlyList<SlotTransfer> Plan(IReadOnlyList<ShardShare> shards, bool rebalance) =>
        Plan(shards, Targets(shards, rebalance));

    public static IReadOnlyList<SlotTransfer> Plan(IReadOnlyList<ShardShare> shards, IReadOnlyList<int> targets)
    {
        // Ordered by index and not by size: planned again half-way, each slot still goes to the same shard, and long
        // ranges arrive in one piece.
        var changes = shards
            .Select((shard, index) => (Shard: shard, Surplus: shard.Slots.Count - targets[index]))
            .OrderBy(change => change.Shard.Shard)
            .ToList();
        var receivers = changes.FindAll(change => change.Surplus < 0);
        var transfers = new List<SlotTransfer>();
        var next = 0;
        var filled = 0;
        foreach (var donor in changes.Where(change => change.Surplus > 0))
        {
            var left = donor.Shard.Slots;
            for (var surplus = donor.Surplus; surplus > 0;)
            {
                var receiver = receivers[next];
                var slots = left.Take(Math.Min(surplus, -receiver.Surplus - filled));
                transfers.Add(new SlotTransfer(donor.Shard.Shard, receiver.Shard.Shard, slots));
                left = left.Except(slots);
                surplus -= slots.Count;
                filled += slots.Count;
                if (filled == -receiver.Surplus)
                {
                    next++;
                    filled = 0;
                }
            }
        }

        return transfers;
    }

    /// <summary>What shards that are numbered by their places will own.</summary>
    public static IReadOnlyList<ShardShare> After(IEnumerable<ShardShare> shards, IEnumerable<SlotTransfer> transfers)
    {
        var shares = shards.ToList();
        foreach (var (from, to, slots) in transfers)
        {
            shares[from] = shares[from] with { Slots = shares[from].Slots.Except(slots) };
            shares[to] = shares[to] with { Slots = shares[to].Slots.Union(slots) };
        }

        return shares;
    }

    /// <summary>Whether exactly the shards that stay own slots.</summary>
    public static bool AreInUse(IEnumerable<ShardShare> shards) => shards.All(one => one.Stays != one.Slots.IsEmpty);

    /// <summary>Whether every shard is close to its share, and none that should own slots is empty.</summary>
    /// <param name="shards">The shards, each once.</param>
    /// <param name="tolerancePercent">
    /// How far from its share a shard may be, in percent of that share. One slot is always tolerated.
    /// </param>
    public static bool IsBalanced(IReadOnlyList<ShardShare> shards, int tolerancePercent)
    {
        var staying = shards.Count(shard => shard.Stays);
        var share = (double)shards.Sum(shard => shard.Slots.Count) / staying;
        return staying == 0 || shards.All(shard => shard.Stays
            ? IsNearShare(shard.Slots.Count, share, tolerancePercent) && (!shard.Slots.IsEmpty || share < 1)
            : shard.Slots.IsEmpty);
    }

    /// <summary>Whether a shard with so many slots is as close to its share as tolerated.</summary>
    public static bool IsNearShare(int slots, double share, int tolerancePercent) =>
        Math.Abs(slots - share) <= Math.Max(1, share * tolerancePercent / 100);
}

/// <summary>The slots of a shard, and whether it gets a share of all slots.</summary>
/// <param name="Shard">The index of the shard.</param>
/// <param name="Slots">The slots that it owns now.</param>
/// <param name="Stays">False for a shard to be emptied.</param>
public sealed record ShardShare(int Shard, SlotSet Slots, bool Stays);

/// <summary>Slots that go from one shard to another.</summary>
public sealed record SlotTransfer(int From, int To, SlotSet Slots);
