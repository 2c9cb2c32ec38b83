using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>The size and duration of the last slot moves, recorded only for <c>slotwise plan</c>'s estimates.</summary>
public sealed record MovePace(MoveSize Size, TimeSpan Duration)
{
    public static readonly Annotation<MovePace> Annotation = new(
        "slotwise.dev/move-pace",
        StoredOn.FirstStatefulSet,
        Lasts.WithObject,
        new(ParsePace, pace => Write(pace.Size, (long)pace.Duration.TotalMilliseconds)));

    /// <summary>
    /// The annotation with the size of the slot moves of the running <see cref="SlotOperation"/>, and the shard count
    /// that they are for. It is used to compute the pace of the moves when they finish.
    /// </summary>
    public static readonly Annotation<(MoveSize Size, long Shards)?> CurrentMoves = new(
        "slotwise.dev/moving",
        StoredOn.FirstStatefulSet,
        Lasts.WhileNeeded,
        new(Parse, begun => begun is var (size, shards) ? Write(size, shards) : null));

    /// <summary>Returns the size and duration of the cluster's last slot moves; null if none have been timed.</summary>
    public static MovePace? Of(ClusterView view) => Annotation.Read(view.StatefulSet(0));

    /// <summary>Returns the annotation change that records how many slots, keys and bytes are about to move.</summary>
    public static AnnotationChange Begin(ClusterView view, SlotPlan plan) => plan.Transfers.Count == 0
        ? CurrentMoves.Removal
        : CurrentMoves.To((
            MoveSize.Sum(plan.Transfers.Select(move => MoveSize.Of(view, plan.Holders[move.From].Master, move.Slots))),
            view.Spec.Shards));

    /// <summary>Returns the annotation changes that record how fast slots moved; empty until all have.</summary>
    public static List<AnnotationChange> Finish(ClusterView view, SlotPlan plan)
    {
        var first = view.StatefulSet(0);
        if (plan.Remaining > 0 || !CurrentMoves.IsOn(first))
        {
            return [];
        }

        // Record the pace only if the shard count is unchanged. Otherwise other slots moved than those measured.
        List<AnnotationChange> annotations = [CurrentMoves.Removal];
        if (plan.Operation is { } operation
            && CurrentMoves.Read(first) is var (size, shards)
            && shards == view.Spec.Shards)
        {
            // Time the moves from when the last pod became ready, as no slot can move before new shards' pods run.
            var start = view.Observation.Pods.Select(pod => pod.ReadySince).Append(operation.Start).Max()!.Value;
            var took = view.Observation.At - (start < view.Observation.At ? start : operation.Start);
            annotations.Add(
                Annotation.To(new(size, TimeSpan.FromMilliseconds(Math.Max(1, (long)took.TotalMilliseconds)))));
        }

        return annotations;
    }

    /// <summary>Estimates how long slot moves of this size would take at the pace of the last measured ones.</summary>
    public TimeSpan Estimate(MoveSize size) =>
        TimeSpan.FromSeconds(Math.Min(Duration.TotalSeconds * CostOf(size) / CostOf(Size), int.MaxValue));

    /// <summary>
    /// Returns a move's cost in small keys: a slot costs about four (docs/benchmarks.md), and a KiB one.
    /// </summary>
    static double CostOf(MoveSize size) => (4.0 * size.Slots) + size.Keys + (size.Bytes / 1024.0);

    static string Write(MoveSize size, long last) =>
        string.Create(CultureInfo.InvariantCulture, $"{size.Slots} {size.Keys} {size.Bytes} {last}");

    static MovePace? ParsePace(string text) =>
        Parse(text) is var (size, milliseconds) ? new(size, TimeSpan.FromMilliseconds(milliseconds)) : null;

    static (MoveSize Size, long Last)? Parse(string text) =>
        text.Split(' ').Select(Number).ToList()
            is [> 0 and <= SlotSet.SlotCount and var slots, >= 0 and var keys, >= 0 and var bytes, var last]
        && last is > 0 and <= int.MaxValue
            ? (new MoveSize((int)slots, keys, bytes), last)
            : null;

    static long Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;
}
