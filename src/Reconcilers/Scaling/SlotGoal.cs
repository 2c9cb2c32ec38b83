using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// The target shards of slots that were chosen by weight (memory or load). Weights change with every usage survey, so
/// the choice is stored in an annotation beside the <see cref="SlotOperation"/>, and no slot moves twice.
/// </summary>
/// <param name="Measure">The spec.rebalance.by that the goal, like <paramref name="Shards"/>, was planned for.</param>
public sealed record SlotGoal(RebalanceMeasure Measure, int Shards, IReadOnlyList<(int To, SlotSet Slots)> Targets)
{
    public static readonly Annotation<SlotGoal> Annotation =
        new("slotwise.dev/slot-goal", StoredOn.FirstStatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    public static SlotGoal For(ClusterView view, IEnumerable<SlotTransfer> transfers) =>
        new(view.Spec.Rebalance.Measure, view.Spec.Shards, [.. transfers.Select(move => (move.To, move.Slots))]);

    /// <summary>
    /// Returns the slot moves still needed to reach these targets; null if the targets are obsolete, because the spec
    /// has changed or a shard that is to be removed would keep slots.
    /// </summary>
    public IReadOnlyList<SlotTransfer>? FindMoves(ClusterView view, IReadOnlyList<ShardShare> shares)
    {
        if (Measure != view.Spec.Rebalance.Measure || Shards != view.Spec.Shards)
        {
            return null;
        }

        List<SlotTransfer> left =
        [
            .. from target in Targets
               from share in shares
               where share.Shard != target.To && share.Slots.Overlaps(target.Slots)
               select new SlotTransfer(share.Shard, target.To, share.Slots.Intersect(target.Slots)),
        ];
        return SlotBalancer.After(shares, left).All(share => share.Stays || share.Slots.IsEmpty) ? left : null;
    }

    /// <summary>Formats the annotation's value, such as <c>Memory/4 3:0-99,512 1:7000</c>.</summary>
    public override string ToString() =>
        string.Join(' ', Targets.Select(target => $"{target.To}:{target.Slots}").Prepend($"{Measure}/{Shards}"));

    static SlotGoal? Parse(string text)
    {
        var words = text.Split(' ');
        try
        {
            return words[0].Split('/') is [var name, var count]
                && Enum.TryParse<RebalanceMeasure>(name, out var measure)
                && Codecs.Count.Parse(count) is { } shards
                    ? new(measure, shards, [.. words.Skip(1).Select(word => ParseTarget(word, shards))])
                    : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    static (int To, SlotSet Slots) ParseTarget(string word, int shards) =>
        word.Split(':') is [var shard, var slots] && Codecs.Count.Parse(shard) is { } to && to < shards
            ? (to, SlotSet.Parse(slots))
            : throw new FormatException($"{word} names no shard");
}
