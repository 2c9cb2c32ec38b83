namespace Slotwise.Reconcilers.Balancing;

/// <summary>
/// Balances slots by count, so that every shard owns its share and as few slots as possible move. Replanning midway
/// yields exactly the remaining moves, so no slot moves twice and no state has to be stored.
/// </summary>
public static class SlotBalancer
{
    /// <summary>Returns how many slots each shard should own, in the order of <paramref name="shards"/>.</summary>
    /// <param name="shards">The shards, without duplicates.</param>
    /// <param name="rebalance">
    /// Whether slots may leave any shard. If not, only drained shards' slots move, first to the shards with the fewest.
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
            // Without rebalancing, shards with more than an equal share of slots keep them. That lowers the share of
            // the others, so repeat.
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

        // Slots left over by rounding go, one each, to the shards with the most slots. That keeps the targets stable
        // midway; otherwise the next plan would move a slot back.
        var largestFirst = sharing.OrderByDescending(shard => shard.Slots.Count).ThenBy(shard => shard.Shard);
        foreach (var (rank, shard) in largestFirst.Index())
        {
            targets[shard.Shard] = (slots / sharing.Count) + (rank < slots % sharing.Count ? 1 : 0);
        }

        return [.. shards.Select(shard => targets.GetValueOrDefault(shard.Shard))];
    }

    /// <summary>Returns the transfers that bring every shard to its target slot count.</summary>
    public static IReadOnlyList<SlotTransfer> Plan(IReadOnlyList<ShardShare> shards, bool rebalance) =>
        Plan(shards, Targets(shards, rebalance));

    public static IReadOnlyList<SlotTransfer> Plan(IReadOnlyList<ShardShare> shards, IReadOnlyList<int> targets)
    {
        // Order by index, not by size, so that each slot still goes to the same shard when replanned midway, and long
        // ranges stay in one piece.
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

    /// <summary>Returns each shard's slots after the transfers. Shards must be numbered by their position.</summary>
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

    /// <summary>Whether every shard that is to remain owns slots, and no shard that is being removed does.</summary>
    public static bool OwnersMatchSpec(IEnumerable<ShardShare> shards) =>
        shards.All(one => one.Stays != one.Slots.IsEmpty);

    /// <summary>Whether every shard is close to its share, and none that should own slots is empty.</summary>
    /// <param name="tolerancePercent">The allowed deviation in percent of the share; at least one slot.</param>
    public static bool IsBalanced(IReadOnlyList<ShardShare> shards, int tolerancePercent)
    {
        var staying = shards.Count(shard => shard.Stays);
        var share = (double)shards.Sum(shard => shard.Slots.Count) / staying;
        return staying == 0 || shards.All(shard => shard.Stays
            ? IsNearShare(shard.Slots.Count, share, tolerancePercent) && (!shard.Slots.IsEmpty || share < 1)
            : shard.Slots.IsEmpty);
    }

    /// <summary>Whether a shard's slot count is within the tolerance (at least one slot) of an equal share.</summary>
    public static bool IsNearShare(int slots, double share, int tolerancePercent) =>
        Math.Abs(slots - share) <= Math.Max(1, share * tolerancePercent / 100);
}

/// <summary>The slots that a shard owns now, as input for balancing.</summary>
/// <param name="Shard">The index of the shard.</param>
/// <param name="Stays">False for a shard to be drained, which gets no share of the slots.</param>
public sealed record ShardShare(int Shard, SlotSet Slots, bool Stays);

/// <summary>Slots that are to move from one shard to another.</summary>
public sealed record SlotTransfer(int From, int To, SlotSet Slots);
