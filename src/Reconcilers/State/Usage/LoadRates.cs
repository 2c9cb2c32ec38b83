using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.State;

/// <summary>Computes each slot's sustained CPU load, ignoring peaks, from the servers' CPU counters.</summary>
public sealed class LoadRates
{
    public const int Readings = 5;

    readonly List<SlotWeights> _rates = [];
    (DateTimeOffset At, (string? RunId, long Microseconds)[] Counters)? _last;

    /// <summary>
    /// Adds a reading of the masters' per-slot CPU counters. A slot whose counter was reset, by a move or on request,
    /// keeps its previous rate.
    /// </summary>
    public void Add(DateTimeOffset at, IEnumerable<(string RunId, IEnumerable<SlotStats> Slots)> masters)
    {
        var counters = new (string? RunId, long Microseconds)[SlotSet.SlotCount];
        foreach (var (runId, slots) in masters)
        {
            foreach (var slot in slots)
            {
                counters[slot.Slot] = slot.Microseconds is { } spent ? (runId, spent) : default;
            }
        }

        var isComplete = Array.TrueForAll(counters, counter => counter.RunId is not null);
        if (isComplete && _last is var (then, before) && at > then)
        {
            _rates.Add(new(slot =>
                counters[slot].RunId == before[slot].RunId
                && counters[slot].Microseconds - before[slot].Microseconds is >= 0 and var spent
                    ? spent / (at - then).TotalSeconds
                    : _rates.LastOrDefault()?[slot] ?? 0));
        }

        _rates.RemoveRange(0, isComplete ? Math.Max(0, _rates.Count - Readings) : _rates.Count);
        _last = isComplete ? (at, counters) : null;
    }

    /// <summary>Returns each slot's second-lowest recent CPU load, to ignore peaks; null with fewer readings.</summary>
    public SlotWeights? Sustained(int readings) =>
        _rates.Count < readings ? null : new(slot => _rates.Select(rates => rates[slot]).Order().Take(2).Last());
}
