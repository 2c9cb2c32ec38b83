using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Where slots that were chosen by their weight are to go. Weights change with every survey, so the choice is noted
/// beside the <see cref="Operation"/>, and no slot moves twice.
/// </summary>
static class SlotGoal
{
    public const string Annotation = "slotwise.dev/slot-goal";

    /// <summary>
    /// Such as <c>Memory/4 3:0-99,512 1:7000</c>: what it was made for, and the slots for each shard.
    /// </summary>
    public static string Write(ClusterView view, IEnumerable<SlotTransfer> transfers) =>
        string.Join(' ', transfers.Select(move => $"{move.To}:{move.Slots}").Prepend(HeadOf(view)));

    /// <summary>
    /// The moves that are left; null without a note that fits the spec and empties the shards that go.
    /// </summary>
    public static IReadOnlyList<SlotTransfer>? Read(ClusterView view, IReadOnlyList<ShardShare> shares)
    {
        if (view.Annotation(0, Annotation)?.Split(' ') is not [var head, .. var entries] || head != HeadOf(view))
        {
            return null;
        }

        try
        {
            List<SlotTransfer> left =
            [
                .. from entry in entries.Select(Parse)
                   from share in shares
                   where share.Shard != entry.To && share.Slots.Overlaps(entry.Slots)
                   select new SlotTransfer(share.Shard, entry.To, share.Slots.Intersect(entry.Slots)),
            ];
            return SlotBalancer.After(shares, left).All(share => share.Stays || share.Slots.IsEmpty) ? left : null;
        }
        catch (FormatException)
        {
            return null;
        }

        (int To, SlotSet Slots) Parse(string entry) => entry.Split(':') is [var shard, var slots]
            && ushort.TryParse(shard, CultureInfo.InvariantCulture, out var to) && to < view.Spec.Shards
                ? (to, SlotSet.Parse(slots))
                : throw new FormatException($"{entry} names no shard");
    }

    static string HeadOf(ClusterView view) => $"{view.Spec.Rebalance.Measure}/{view.Spec.Shards}";
}
