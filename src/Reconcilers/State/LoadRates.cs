using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.State;

/// <summary>Turns the servers' counters of processor time into a load for each slot that ignores peaks.</summary>
public sealed class LoadRates
{
    public const int Readings = 5;

    readonly List<SlotWeights> _rates = [];
    (DateTimeOffset At, (string? Process, long Microseconds)[] Counters)? _last;

    /// <summary>Servers reset a counter when its slot moves, and on request. Such a slot keeps its last rate.</summary>
    public void Add(DateTimeOffset at, IEnumerable<(string Process, IEnumerable<SlotStats> Slots)> masters)
    {
        var counters = new (string? Process, long Microseconds)[SlotSet.SlotCount];
        foreach (var (process, slots) in masters)
        {
            foreach (var slot in slots)
            {
                counters[slot.Slot] = slot.Microseconds is { } spent ? (process, spent) : default;
            }
        }

        var isWhole = Array.TrueForAll(counters, counter => counter.Process is not null);
        if (isWhole && _last is var (then, before) && at > then)
        {
            _rates.Add(new(slot =>
                counters[slot].Process == before[slot].Process
                && counters[slot].Microseconds - before[slot].Microseconds is >= 0 and var spent
                    ? spent / (at - then).TotalSeconds
                    : _rates.LastOrDefault()?[slot] ?? 0));
        }

        _rates.RemoveRange(0, isWhole ? Math.Max(0, _rates.Count - Readings) : _rates.Count);
        _last = isWhole ? (at, counters) : null;
    }

    /// <summary>The load that each slot had in all readings but one; null with fewer readings than these.</summary>
    public SlotWeights? Lasting(int readings) =>
        _rates.Count < readings ? null : new(slot => _rates.Select(rates => rates[slot]).Order().Take(2).Last());
}
