using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Reconstructs what a damaged nodes.conf must contain for its server to be its shard's master. With a new node ID and
/// no slots, the server would learn that another one owns the slots of its keys, and delete those keys.
/// </summary>
/// <remarks>A comment in dataset.sh cites this file as LostTable.cs.</remarks>
static class NodesConfRecovery
{
    /// <summary>
    /// Returns the node ID, config epoch and slots as <c>ID,EPOCH,SLOTS</c>, from which the pod's dataset.sh rebuilds a
    /// damaged nodes.conf. Null while a pod that may know them is down.
    /// </summary>
    /// <param name="fallbackId">The node ID to use if no peer and no annotation remembers the old one.</param>
    public static string? Describe(ClusterView view, PodObservation pod, NodeId fallbackId)
    {
        var resolver = new PodResolver(view.Observation.Key);
        var owner = view.EntriesWithoutMember()
            .Select(known => known.Node)
            .Where(node => !node.Slots.IsEmpty)
            .Where(node => ClusterNames.IsPodOf(view.Observation.Key.Name, pod.Shard, resolver.PodOf(node) ?? ""))
            .MaxBy(node => node.ConfigEpoch);
        if (owner is not null && resolver.PodOf(owner) == pod.Name)
        {
            return Format(owner.Id, owner.ConfigEpoch, owner.Slots.Except(view.Owners.Claimed));
        }

        var id = view.MemberAnnotations.FirstOrDefault(annotation => annotation.Pod == pod.Name)?.Id ?? fallbackId;
        var epoch = view.Members.Select(member => member.Server.Cluster.CurrentEpoch).DefaultIfEmpty().Max() + 1;
        if (owner is not null)
        {
            return Format(id, epoch, owner.Slots.Except(view.Owners.Claimed));
        }

        // No peer's CLUSTER NODES lists the shard's slots. Unless it is the only shard, the rebuilt nodes.conf gets
        // none, and the server claims the slots of its keys.
        var isOnlyShard = view.Observation.Pods.All(other => other.Shard == pod.Shard) && view.Spec.Shards == 1;
        return view.Observation.Pods.All(other => other.Server is not null || StablePhrases.DamageOf(other) is not null)
            ? Format(id, epoch, isOnlyShard ? SlotSet.Full : SlotSet.Empty)
            : null;
    }

    static string Format(NodeId id, long epoch, SlotSet slots) =>
        string.Create(CultureInfo.InvariantCulture, $"{id},{epoch},{slots}").TrimEnd(',');
}
