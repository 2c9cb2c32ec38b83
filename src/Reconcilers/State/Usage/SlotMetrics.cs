using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.State;

/// <summary>One measurement for each of the 16384 slots, such as its keys, bytes or CPU load.</summary>
public sealed class SlotWeights(Func<int, double> weigh)
{
    readonly float[] _values = [.. Enumerable.Range(0, SlotSet.SlotCount).Select(slot => (float)weigh(slot))];

    public double this[int slot] => _values[slot];

    public double Total => Of(SlotSet.Full);

    public double Of(SlotSet slots) => slots.Sum(slot => this[slot]);

    /// <summary>
    /// Returns the slots too heavy to balance: each alone exceeds an even share per shard by more than both the
    /// imbalance tolerance and <c>minimum</c>.
    /// </summary>
    public IReadOnlyList<int> FindOversized(int shards, double minimum)
    {
        var share = Total / shards;
        return [.. SlotSet.Full.Where(at => this[at] - share > Math.Max(minimum, share * Skew.TolerancePercent / 100))];
    }
}

/// <summary>The keys and bytes of each slot at the last survey. They stay valid when slots move.</summary>
public sealed record SlotMetrics(DateTimeOffset At, SlotWeights Keys, SlotWeights Bytes)
{
    /// <summary>The bytes that each slot's sampled keys explain. <see cref="Bytes"/> adds up to all memory.</summary>
    public SlotWeights? SampledBytes { get; init; }

    /// <summary>Each slot's CPU time, in microseconds per second; null while it is unknown.</summary>
    public SlotWeights? Load { get; init; }

    /// <summary>
    /// Whether the per-slot CPU figures in <see cref="Load"/> miss much of the time spent in Lua scripts.
    /// </summary>
    public bool MissesScripts { get; init; }

    /// <summary>The largest and the busiest slots, and those with large keys.</summary>
    public IReadOnlyList<SlotSize> Notable { get; init; } = [];

    /// <summary>Shards that use much more memory than their sampled keys explain, which may hide a large key.</summary>
    public IReadOnlyList<(int Shard, long Bytes)> Unexplained { get; init; } = [];

    /// <summary>The slots in which sampling may have missed a key large enough to stall a migration.</summary>
    public SlotSet Unsearched { get; init; } = SlotSet.Empty;

    public SlotSet WithKeysAbove(long bytes) =>
        SlotSet.Of([.. from slot in Notable where slot.LargestKey > bytes select slot.Stats.Slot]);
}
