namespace Slotwise.Reconcilers.State;

/// <summary>The size of a slot move. The numbers of keys and bytes are estimates.</summary>
public readonly record struct MoveSize(int Slots, long Keys, long Bytes)
{
    public static MoveSize Of(ClusterView view, Member? source, SlotSet slots) => source is { Server: var server }
        ? Of(view.Observation, slots, server.Slots, server.Info.KeyCount, server.Info.KeyMemory)
        : new(slots.Count, 0, 0);

    /// <summary>Estimates the slots' share of their master's data; equal per slot if there is no survey.</summary>
    public static MoveSize Of(ClusterObservation seen, SlotSet slots, SlotSet owned, long keys, long bytes)
    {
        return new(
            slots.Count,
            (long)Math.Round(keys * PartOf(seen.Usage.Metrics?.Keys)),
            (long)Math.Ceiling(bytes * PartOf(seen.Usage.Metrics?.Bytes)));

        double PartOf(SlotWeights? weights) => keys == 0 || owned.IsEmpty ? 0
            : weights?.Of(owned) is > 0 and var all ? weights.Of(slots) / all
            : (double)slots.Count / owned.Count;
    }

    public static MoveSize Sum(IEnumerable<MoveSize> sizes) => sizes.Aggregate(
        default(MoveSize), (sum, size) => new(sum.Slots + size.Slots, sum.Keys + size.Keys, sum.Bytes + size.Bytes));
}
