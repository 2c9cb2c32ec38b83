using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// How long the last moves of slots took. It is noted for <c>slotwise plan</c>, and no decision depends on it.
/// </summary>
public sealed record MovePace(MoveSize Size, TimeSpan Took)
{
    /// <summary>Null if no moves were timed.</summary>
    public static MovePace? Of(ClusterView view) =>
        Parse(view.Annotation(0, ClusterMetadata.MovePaceAnnotation)) is var (size, milliseconds)
            ? new MovePace(size, TimeSpan.FromMilliseconds(milliseconds))
            : null;

    /// <summary>The note of what is about to move; null if nothing is.</summary>
    public static string? Begin(ClusterView view, SlotPlan plan) => plan.Transfers.Count == 0
        ? null
        : Write(
            MoveSize.Sum(plan.Transfers.Select(move => MoveSize.Of(view, plan.Holders[move.From].Master, move.Slots))),
            view.Spec.Shards);

    /// <summary>The notes to write once the last slot has arrived; empty before and afterwards.</summary>
    public static SortedDictionary<string, string?> End(ClusterView view, SlotPlan plan)
    {
        var notes = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        if (plan.Remaining > 0 || view.Annotation(0, ClusterMetadata.MovingAnnotation) is not { } begun)
        {
            return notes;
        }

        // With another number of shards, other slots moved than were noted.
        notes[ClusterMetadata.MovingAnnotation] = null;
        if (plan.Operation is { } operation && Parse(begun) is var (size, shards) && shards == view.Spec.Shards)
        {
            // No slot moves before the pods of new shards run.
            var start = view.Observation.Pods.Select(pod => pod.ReadySince).Append(operation.Start).Max()!.Value;
            var took = view.Observation.At - (start < view.Observation.At ? start : operation.Start);
            notes[ClusterMetadata.MovePaceAnnotation] = Write(size, Math.Max(1, (long)took.TotalMilliseconds));
        }

        return notes;
    }

    /// <summary>How long other moves would take.</summary>
    public TimeSpan For(MoveSize size) =>
        TimeSpan.FromSeconds(Math.Min(Took.TotalSeconds * Work(size) / Work(Size), int.MaxValue));

    /// <summary>
    /// An empty slot costs about as much as four small keys (docs/benchmarks.md). A kibibyte counts as one more key.
    /// </summary>
    static double Work(MoveSize size) => (4.0 * size.Slots) + size.Keys + (size.Bytes / 1024.0);

    static string Write(MoveSize size, long last) =>
        string.Create(CultureInfo.InvariantCulture, $"{size.Slots} {size.Keys} {size.Bytes} {last}");

    static (MoveSize Size, long Last)? Parse(string? note) =>
        note?.Split(' ').Select(Number).ToList()
            is [> 0 and <= SlotSet.SlotCount and var slots, >= 0 and var keys, >= 0 and var bytes, var last]
        && last is > 0 and <= int.MaxValue
            ? (new MoveSize((int)slots, keys, bytes), last)
            : null;

    static long Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;
}
