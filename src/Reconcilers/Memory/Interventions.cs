using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Memory;

/// <summary>Counts one shard's client-visible safeguards, such as disconnections, until events report them.</summary>
sealed class Interventions
{
    /// <summary>
    /// The minimum interval between Kubernetes events about a shard's memory safeguards, such as disconnected clients.
    /// Each event costs a reconcile, so counts are batched.
    /// </summary>
    static readonly TimeSpan BatchInterval = TimeSpan.FromSeconds(10);

    readonly Lock _lock = new();
    readonly SortedDictionary<(Intervention Kind, string Pod), long> _unreported = new(
        Comparer<(Intervention Kind, string Pod)>.Create((one, other) =>
            one.Kind != other.Kind ? one.Kind - other.Kind : string.CompareOrdinal(one.Pod, other.Pod)));

    TimeSpan? _reportedAt;

    public void Add(Intervention kind, string pod, long count)
    {
        if (count > 0)
        {
            lock (_lock)
            {
                _unreported[(kind, pod)] = _unreported.GetValueOrDefault((kind, pod)) + count;
            }
        }
    }

    /// <summary>Whether counts are due for an event. If so, the caller requests a reconcile to report them.</summary>
    /// <param name="mayHaveOthers">Whether a reconcile may find more, as in <see cref="ClosedBusLinks"/>.</param>
    public bool TryBeginReport(TimeSpan now, bool mayHaveOthers)
    {
        lock (_lock)
        {
            var isDue = (_unreported.Count > 0 || mayHaveOthers) && !(now - _reportedAt < BatchInterval);
            _reportedAt = isDue ? now : _reportedAt;
            return isDue;
        }
    }

    public List<InterventionCount> Take()
    {
        lock (_lock)
        {
            List<InterventionCount> counts =
                [.. _unreported.Select(entry => new InterventionCount(entry.Key.Kind, entry.Key.Pod, entry.Value))];
            _unreported.Clear();
            return counts;
        }
    }
}
