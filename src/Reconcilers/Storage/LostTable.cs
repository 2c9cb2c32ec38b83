using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Storage;

/// <summary>
/// What a damaged nodes.conf must say for its server to be the master of its shard. As a new node without slots, the
/// server would hear that another node owns the slots of its keys, and delete them.
/// </summary>
static class LostTable
{
    /// <summary><c>ID,EPOCH,SLOTS</c> for dataset.sh; null while a pod that may know the slots is silent.</summary>
    /// <param name="spare">The id for a node that nobody remembers.</param>
    public static string? Describe(ClusterView view, PodObservation pod, NodeId spare)
    {
        var names = new NodeNames(view.Observation.Key);
        var owner = view.NodesWithoutMember()
            .Select(known => known.Node)
            .Where(node => !node.Slots.IsEmpty)
            .Where(node => ClusterNames.IsPodOf(view.Observation.Key.Name, pod.Shard, names.PodOf(node) ?? ""))
            .MaxBy(node => node.ConfigEpoch);
        if (owner is not null && names.PodOf(owner) == pod.Name)
        {
            return Format(owner.Id, owner.ConfigEpoch, owner.Slots.Except(view.Owners.Claimed));
        }

        var id = view.Notes.FirstOrDefault(note => note.Pod == pod.Name)?.Id ?? spare;
        var epoch = view.Members.Select(member => member.Server.Cluster.CurrentEpoch).DefaultIfEmpty().Max() + 1;
        if (owner is not null)
        {
            return Format(id, epoch, owner.Slots.Except(view.Owners.Claimed));
        }

        // Where no table has the slots, the server claims those of its keys.
        var isOnlyShard = view.Observation.Pods.All(other => other.Shard == pod.Shard) && view.Spec.Shards == 1;
        return view.Observation.Pods.All(other => other.Server is not null || ReleasedWords.DamageOf(other) is not null)
            ? Format(id, epoch, isOnlyShard ? SlotSet.Full : SlotSet.Empty)
            : null;
    }

    static string Format(NodeId id, long epoch, SlotSet slots) =>
        string.Create(CultureInfo.InvariantCulture, $"{id},{epoch},{slots}").TrimEnd(',');
}
