using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Has all servers forget node IDs that no longer belong to any pod. An ID that still owns slots, has replicas or is
/// the peer of an open slot is kept, because the repair rules need what CLUSTER FORGET would erase.
/// </summary>
public static class ForgetGoneNodes
{
    public static RuleResult Plan(ClusterView view)
    {
        var unknown = view.NodesWithoutMember().ToList();
        var gone = new SortedSet<NodeId>(unknown.Select(known => known.Node.Id));
        gone.RemoveWhere(id => !CanForget(view, id));
        return RuleResult.Of([
            .. from known in unknown
               where gone.Contains(known.Node.Id)
               group known.Node.Id by known.Witness into ofWitness
               select new ForgetNodes(ofWitness.Key.Reference, [.. ofWitness], AreForeign: false),
        ]);
    }

    static bool CanForget(ClusterView view, NodeId node) =>
        !OwnsSlots(view, node)
        && !GoneNodes.IsFollowed(view, node)
        && !GoneNodes.IsPeerOfOpenSlot(view, node)
        && !GoneNodes.MayReturn(view, node);

    static bool OwnsSlots(ClusterView view, NodeId node) =>
        view.Members.Any(member => member.Server.Nodes.Find(node) is { Slots.IsEmpty: false });
}
