namespace Slotwise.Reconcilers.Balancing;

/// <summary>The tentative assignment of weighted slots to shards while a plan is being computed.</summary>
sealed class SlotLayout
{
    readonly short[] _origins = new short[SlotSet.SlotCount];
    readonly short[] _owners = new short[SlotSet.SlotCount];
    readonly SlotSet[] _movable;
    readonly double[] _weights;
    readonly double[] _headroom;

    /// <param name="tolerance">How far a shard's weight may be from the mean, as a fraction of the mean.</param>
    public SlotLayout(BalanceProblem problem, double tolerance)
    {
        Problem = problem;
        _headroom = [.. problem.Headroom];
        _weights = [.. problem.Shards.Select(shard => problem.Weights.Of(shard.Slots))];
        _movable =
        [
            .. from shard in problem.Shards
               let free = shard.Stays ? shard.Slots.Except(problem.Pinned) : shard.Slots
               select SlotSet.Of([.. free.Where(slot => problem.Weights[slot] > 0)]),
        ];
        foreach (var (shard, slots) in _movable.Index())
        {
            slots.ToList().ForEach(slot => _origins[slot] = _owners[slot] = (short)shard);
        }

        Staying = [.. from shard in problem.Shards where shard.Stays select shard.Shard];
        Mean = _weights.Sum() / Staying.Length;
        Low = Mean * (1 - tolerance);
        High = Mean * (1 + tolerance);
    }

    public BalanceProblem Problem { get; }

    public int[] Staying { get; }

    public double Mean { get; }

    public double Low { get; }

    public double High { get; }

    /// <summary>The threshold below which differences in shard size or load count as rounding errors.</summary>
    public double Epsilon => Mean / 1e7;

    public IEnumerable<int> Movable => _movable.SelectMany(slots => slots);

    /// <summary>
    /// The total weight by which shards are above or below the tolerated range around the mean; infinite if a shard
    /// lacks the memory for its slots.
    /// </summary>
    public double Excess =>
        Staying.Sum(shard => _headroom[shard] < -1 ? double.PositiveInfinity : ExcessOf(this[shard]));

    public double MovedBytes => Movable.Where(HasMoved).Sum(slot => Problem.Bytes[slot]);

    public IReadOnlyList<SlotTransfer> Transfers =>
    [
        .. from slot in Movable.Where(HasMoved)
           group slot by (From: _origins[slot], To: _owners[slot]) into slots
           orderby slots.Key
           select new SlotTransfer(slots.Key.From, slots.Key.To, SlotSet.Of([.. slots])),
    ];

    /// <summary>The total weight (size or load) of the slots that the balancing plan assigns to a shard.</summary>
    public double this[int shard] => _weights[shard];

    public SlotSet MovableOf(int shard) => _movable[shard];

    public int OriginOf(int slot) => _origins[slot];

    public double HeadroomOf(int shard) => _headroom[shard];

    public bool IsHeavy(int slot) => Problem.Weights[slot] > Mean / 100;

    public bool HasMoved(int slot) => _owners[slot] != _origins[slot];

    public double ExcessOf(double weight) => Math.Max(0, Math.Max(weight - High, Low - weight));

    public double CostOf(int slot, int shard) => shard == _origins[slot] ? 0 : Problem.Bytes[slot];

    public bool Fits(int slot, int shard) => shard == _origins[slot] || Problem.Bytes[slot] <= _headroom[shard];

    public void Move(int slot, int to)
    {
        var (from, one) = (_owners[slot], SlotSet.Of(slot));
        _weights[from] -= Problem.Weights[slot];
        _weights[to] += Problem.Weights[slot];
        _headroom[from] += CostOf(slot, from);
        _headroom[to] -= CostOf(slot, to);
        _movable[from] = _movable[from].Except(one);
        _movable[to] = _movable[to].Union(one);
        _owners[slot] = (short)to;
    }
}
