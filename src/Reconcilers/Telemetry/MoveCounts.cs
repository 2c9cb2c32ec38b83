using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Telemetry;

/// <summary>
/// Counts what has moved between shards. Slots count when a reconcile sees their new owner. Keys and bytes are exact if
/// a step sent them. A server's own migration job reports neither, so they are prorated from the source's totals.
/// </summary>
public sealed record MoveCounts(long Slots, long Keys, long Bytes)
{
    internal static readonly MoveCounts None = new(0, 0, 0);

    /// <summary>
    /// Migrated slots whose keys are already in the totals, but whose new owner no reconcile has seen yet. Remembering
    /// them avoids counting their keys twice.
    /// </summary>
    SlotSet Counted { get; init; } = SlotSet.Empty;

    internal MoveCounts Next(
        IReadOnlyList<ShardMetricValues> before, ClusterView view, IEnumerable<StepOutcome> outcomes)
    {
        var observed = before.Aggregate(this, (counts, shard) => counts.Add(shard, shard.SlotsMovedAway(view)));
        return outcomes.Select(outcome => outcome.Moved).OfType<MovedData>().Aggregate(observed, Add);
    }

    static MoveCounts Add(MoveCounts counts, MovedData moved) =>
        new(counts.Slots, counts.Keys + moved.Keys, counts.Bytes + moved.Bytes)
        {
            Counted = counts.Counted.Union(moved.Slots),
        };

    MoveCounts Add(ShardMetricValues source, SlotSet gone)
    {
        if (gone.IsEmpty)
        {
            return this;
        }

        var share = (double)gone.Except(Counted).Count / source.Slots.Count;
        var (keys, bytes) = source.Data.Keys == 0 ? (0, 0) : source.Data;
        return new MoveCounts(Slots + gone.Count, Keys + (long)(keys * share), Bytes + (long)(bytes * share))
        {
            Counted = Counted.Except(gone),
        };
    }
}
