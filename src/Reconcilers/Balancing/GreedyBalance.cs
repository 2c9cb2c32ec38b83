namespace Slotwise.Reconcilers.Balancing;

/// <summary>Drains the shards to be removed, then moves weight from the heaviest shard to the lightest.</summary>
sealed class GreedyBalance(SlotLayout layout)
{
    const int NoSlot = -1;

    /// <summary>How many more slots or slot pairs balancing may examine. This bounds a reconcile's duration.</summary>
    int _searchBudget = 2_000_000;

    public void Run()
    {
        Drain();
        while (Pairs().Any(pair => Transfer(pair.From, pair.To) || Swap(pair.From, pair.To, [NoSlot]))
            || Pairs().Any(pair => Swap(pair.From, pair.To, FindFittingSlots(pair.To, pair.From))))
        {
            _searchBudget--;
        }
    }

    double WeightOf(int slot) => slot == NoSlot ? 0 : layout.Problem.Weights[slot];

    double BytesOf(int slot) => slot == NoSlot ? 0 : layout.Problem.Bytes[slot];

    /// <summary>
    /// Returns a slot's priority for being moved: its weight (size or load), or 0 for a light slot. Light slots thus
    /// keep their order and move in contiguous ranges.
    /// </summary>
    double RankOf(int slot) => layout.IsHeavy(slot) ? WeightOf(slot) : 0;

    /// <summary>
    /// Moves all slots off the shards that are being removed. A slot that fits nowhere is planned for the shard with
    /// the most free memory, and that move is refused later.
    /// </summary>
    void Drain()
    {
        var leaving = layout.Problem.Shards.Where(shard => !shard.Stays).SelectMany(one => layout.MovableOf(one.Shard));
        var (to, until) = (0, 0.0);
        foreach (var slot in leaving.OrderByDescending(RankOf).ToList())
        {
            if (RankOf(slot) > 0 || layout[to] >= until || !layout.Fits(slot, to))
            {
                to = layout.Staying.MinBy(one =>
                    layout.Fits(slot, one) ? (0, layout[one]) : (1, -layout.HeadroomOf(one)));
                until = layout[to] + Math.Max(layout.Mean / 100, (layout.Mean - layout[to]) / 2);
            }

            layout.Move(slot, to);
        }
    }

    IEnumerable<(int From, int To)> Pairs()
    {
        var lightest = layout.Staying.OrderBy(shard => layout[shard]).ToList();
        return from heavy in Enumerable.Reverse(lightest)
               from light in lightest.TakeWhile(light => layout[light] < layout[heavy]
                   && (layout[heavy] > layout.High || layout[light] < layout.Low)
                   && _searchBudget-- > 0)
               select (heavy, light);
    }

    /// <summary>
    /// Moves slots from a heavier shard to a lighter one in the balancing plan, without overshooting the target weight
    /// of either. Returns whether any moved.
    /// </summary>
    bool Transfer(int from, int to)
    {
        double[] bounds = [layout[from] - layout.High, layout.Low - layout[to]];
        var left = bounds.Where(bound => bound > 0).Append((layout[from] - layout[to]) / 2).Min();
        var slots = layout.MovableOf(from).Where(slot => WeightOf(slot) <= left && layout.Fits(slot, to)).ToList();
        var averageYield = slots.Sum(WeightOf) / slots.Sum(slot => 1 + BytesOf(slot));
        _searchBudget -= layout.MovableOf(from).Count;
        foreach (var slot in slots.OrderByDescending(slot => (layout.HasMoved(slot), YieldOf(slot), RankOf(slot))))
        {
            if (WeightOf(slot) <= left && layout.Fits(slot, to))
            {
                layout.Move(slot, to);
                left -= WeightOf(slot);
            }
        }

        return slots.Count > 0;

        // How much weight moving the slot shifts per byte copied, in powers of two so that similar slots tie.
        double YieldOf(int slot) => Math.Round(Math.Log2(WeightOf(slot) / (1 + BytesOf(slot)) / averageYield));
    }

    /// <summary>
    /// Swaps a slot of shard <c>from</c> for one of <paramref name="returns"/>, the slots that shard <c>to</c> can give
    /// back. It chooses the pair that improves the balance most per byte moved.
    /// </summary>
    bool Swap(int from, int to, List<int> returns)
    {
        var before = layout.ExcessOf(layout[from]) + layout.ExcessOf(layout[to]);
        var best = (Yield: 0.0, Out: NoSlot, Back: NoSlot);
        foreach (var one in FindFittingSlots(from, to).TakeWhile(_ => (_searchBudget -= returns.Count) > 0))
        {
            foreach (var back in returns)
            {
                var shift = WeightOf(one) - WeightOf(back);
                var gain = before - layout.ExcessOf(layout[from] - shift) - layout.ExcessOf(layout[to] + shift);
                var yield = gain / (1 + BytesOf(one) + BytesOf(back));
                best = gain > layout.Epsilon && yield > best.Yield ? (yield, one, back) : best;
            }
        }

        (int Slot, int To)[] moves = [(best.Out, to), (best.Back, from)];
        moves.Where(move => move.Slot != NoSlot).ToList().ForEach(move => layout.Move(move.Slot, move.To));
        return best.Out != NoSlot;
    }

    List<int> FindFittingSlots(int from, int to) => [.. layout.MovableOf(from).Where(slot => layout.Fits(slot, to))];
}
