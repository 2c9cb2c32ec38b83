namespace Slotwise.Reconcilers.Balancing;

/// <summary>
/// Searches all placements of the heaviest slots (branch and bound) for one that beats the current layout. With few
/// heavy slots, a greedy plan can be far from optimal.
/// </summary>
sealed class ExactBalance(SlotLayout layout)
{
    const int MaxHeavySlots = 64;
    const int MaxSlotsWithLight = 12;

    readonly int[] _slots =
    [
        .. layout.Movable.OrderByDescending(slot => layout.Problem.Weights[slot])
            .TakeWhile((slot, rank) => rank < (layout.IsHeavy(slot) ? MaxHeavySlots : MaxSlotsWithLight)),
    ];

    readonly int[] _chosen = new int[MaxHeavySlots];
    readonly double[] _headroom = [.. layout.Problem.Headroom];

    /// <summary>
    /// Per shard, during the search for the best slot placement: the weight (size or load) assigned to it so far, and
    /// the weight of its original slots that are still unassigned.
    /// </summary>
    readonly (double Placed, double Unplaced)[] _weights = new (double, double)[layout.Problem.Shards.Count];

    (double Excess, double Bytes, int[] Owners) _best = (layout.Excess, layout.MovedBytes, []);

    /// <summary>
    /// The lowest ratio of size to weight among the slots. It gives a lower bound on the bytes that balancing must
    /// still move, which prunes the search.
    /// </summary>
    double _minBytesPerWeight;

    int _searchBudget = 1_500_000;

    public void Run()
    {
        if (!_slots.Any(layout.IsHeavy))
        {
            return;
        }

        var (weights, movable) = (layout.Problem.Weights, SlotSet.Of(_slots));
        _minBytesPerWeight = _slots.Min(slot => layout.Problem.Bytes[slot] / weights[slot]);
        var bytes = _best.Bytes;
        foreach (var (shard, slots, _) in layout.Problem.Shards)
        {
            var present = layout.MovableOf(shard).Intersect(movable);
            var cost = present.Sum(slot => layout.CostOf(slot, shard));
            _weights[shard] = (layout[shard] - weights.Of(present), weights.Of(slots.Intersect(movable)));
            _headroom[shard] = Math.Max(0, layout.HeadroomOf(shard) + cost);
            bytes -= cost;
        }

        Place(0, weights.Of(movable), bytes);
        _slots.Zip(_best.Owners).ToList().ForEach(move => layout.Move(move.First, move.Second));
    }

    void Place(int index, double left, double bytes)
    {
        var (excess, toMove) = FindBounds(left);
        var isCheaper = bytes + (Math.Max(0, toMove - _best.Excess) * _minBytesPerWeight) < _best.Bytes * 0.99;
        if ((_searchBudget -= layout.Staying.Length) < 0
            || excess > _best.Excess + (isCheaper ? 1 : -1) * layout.Epsilon)
        {
            return;
        }

        if (index == _slots.Length)
        {
            _best = (excess, bytes, [.. _chosen]);
            return;
        }

        var slot = _slots[index];
        var (weight, origin) = (layout.Problem.Weights[slot], layout.OriginOf(slot));
        _weights[origin].Unplaced -= weight;
        for (var turn = 0; turn < layout.Staying.Length; turn++)
        {
            var shard = _chosen[index] = layout.Staying[(origin + turn) % layout.Staying.Length];
            var (cost, headroom, before) = (layout.CostOf(slot, shard), _headroom[shard], _weights[shard].Placed);
            if (cost <= headroom)
            {
                _headroom[shard] = headroom - cost;
                _weights[shard].Placed = before + weight;
                Place(index + 1, left - weight, bytes + cost);
                _headroom[shard] = headroom;
                _weights[shard].Placed = before;
            }
        }

        _weights[origin].Unplaced += weight;
    }

    /// <summary>
    /// Returns two lower bounds for pruning the search: the total weight by which shards will end up outside the
    /// tolerance, and the weight that must move to bring all of them within it.
    /// </summary>
    (double Excess, double ToMove) FindBounds(double left)
    {
        var (over, under, surplus, lack) = (0.0, 0.0, 0.0, 0.0);
        foreach (var shard in layout.Staying)
        {
            var (placed, unplaced) = _weights[shard];
            over += Math.Max(0, placed - layout.High);
            under += Math.Max(0, layout.Low - placed);
            surplus += Math.Max(0, placed + unplaced - layout.High);
            lack += Math.Max(0, layout.Low - placed - unplaced);
        }

        return (over + Math.Max(0, under - left), Math.Max(surplus, lack));
    }
}
