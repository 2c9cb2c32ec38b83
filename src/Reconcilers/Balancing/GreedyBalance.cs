namespace Slotwise.Reconcilers.Balancing;

/// <summary>Empties the shards that go, and then pours weight from the heaviest shard into the lightest.</summary>
sealed class GreedyBalance(SlotLayout layout)
{
    /// <summary>Slots or pairs of them that are looked at. It bounds the time of a pass.</summary>
    int _effort = 2_000_000;

    public void Run()
    {
        Drain();
        while (Pairs().Any(pair => Pour(pair.From, pair.To)) || Pairs().Any(pair => Trade(pair.From, pair.To)))
        {
            _effort -= layout.Staying.Length;
        }
    }

    double WeightOf(int slot) => slot < 0 ? 0 : layout.Problem.Weights[slot];

    /// <summary>Light slots keep their order, so that they arrive in ranges.</summary>
    double RankOf(int slot) => WeightOf(slot) > layout.Mean / 100 ? WeightOf(slot) : 0;

    /// <summary>A slot that fits nowhere goes to the largest room, and the plan is refused for it later.</summary>
    void Drain()
    {
        var leaving = layout.Problem.Shards.Where(shard => !shard.Stays).SelectMany(one => layout.MovableOf(one.Shard));
        var (to, until) = (0, 0.0);
        foreach (var slot in leaving.OrderByDescending(RankOf).ToList())
        {
            if (RankOf(slot) > 0 || layout[to] >= until || !layout.Fits(slot, to))
            {
                to = layout.Staying.MinBy(one => layout.Fits(slot, one) ? (0, layout[one]) : (1, -layout.RoomOf(one)));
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
                   && _effort-- > 0)
               select (heavy, light);
    }

    /// <summary>Moves slots that bring neither shard further than is needed.</summary>
    bool Pour(int from, int to)
    {
        double[] bounds = [layout[from] - layout.High, layout.Low - layout[to]];
        var left = bounds.Where(bound => bound > 0).Append((layout[from] - layout[to]) / 2).Min();
        var slots = layout.MovableOf(from).Where(slot => WeightOf(slot) <= left && layout.Fits(slot, to)).ToList();
        var usual = slots.Sum(WeightOf) / slots.Sum(slot => 1 + layout.Problem.Bytes[slot]);
        _effort -= layout.MovableOf(from).Count;
        foreach (var slot in slots.OrderByDescending(slot => (layout.HasMoved(slot), YieldOf(slot), RankOf(slot))))
        {
            if (WeightOf(slot) <= left && layout.Fits(slot, to))
            {
                layout.Move(slot, to);
                left -= WeightOf(slot);
            }
        }

        return slots.Count > 0;

        // Weight for each byte, in coarse steps.
        double YieldOf(int slot) => Math.Round(Math.Log2(WeightOf(slot) / (1 + layout.Problem.Bytes[slot]) / usual));
    }

    /// <summary>Makes the move of one slot that gains most for its bytes; if none gains, such a swap of two.</summary>
    bool Trade(int from, int to)
    {
        var before = layout.ExcessOf(layout[from]) + layout.ExcessOf(layout[to]);
        var (given, taken) = (Fitting(from, to), Fitting(to, from));
        return Choose([-1]) || Choose(taken);

        bool Choose(List<int> returns)
        {
            var best = (Yield: 0.0, Out: -1, Back: -1);
            foreach (var one in given.TakeWhile(_ => (_effort -= returns.Count) > 0))
            {
                foreach (var back in returns)
                {
                    var shift = WeightOf(one) - WeightOf(back);
                    var gain = before - layout.ExcessOf(layout[from] - shift) - layout.ExcessOf(layout[to] + shift);
                    var yield = gain / (1 + layout.Problem.Bytes[one] + (back < 0 ? 0 : layout.Problem.Bytes[back]));
                    best = gain > layout.Grain && yield > best.Yield ? (yield, one, back) : best;
                }
            }

            foreach (var (slot, shard) in new[] { (best.Out, to), (best.Back, from) }.Where(move => move.Item1 >= 0))
            {
                layout.Move(slot, shard);
            }

            return best.Out >= 0;
        }
    }

    List<int> Fitting(int from, int to) => [.. layout.MovableOf(from).Where(slot => layout.Fits(slot, to))];
}
