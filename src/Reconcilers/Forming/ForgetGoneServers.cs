using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Has all servers forget node IDs that no longer belong to any pod. An ID that still owns slots, has replicas or is
/// the peer of an open slot is kept, because the repair rules need what CLUSTER FORGET would erase.
/// </summary>
public static class ForgetGoneServers
{
    public static RuleResult Plan(ClusterView view)
    {
        var unknown = view.EntriesWithoutMember().ToList();
        var gone = new SortedSet<NodeId>(unknown.Select(known => known.Node.Id));
        gone.RemoveWhere(id => !CanForget(view, id));
        return RuleResult.Of([
            .. from known in unknown
               where gone.Contains(known.Node.Id)
               group known.Node.Id by known.Witness into ofWitness
               select new ForgetServers(ofWitness.Key.Reference, [.. ofWitness], AreForeign: false),
        ]);
    }

    static bool CanForget(ClusterView view, NodeId id) =>
        !OwnsSlots(view, id)
        && !MissingServers.HasReplica(view, id)
        && !MissingServers.IsPeerOfOpenSlot(view, id)
        && !MissingServers.MayReturn(view, id);

    static bool OwnsSlots(ClusterView view, NodeId id) =>
        view.Members.Any(member => member.Server.NodeTable.Find(id) is { Slots.IsEmpty: false });
}
