namespace Slotwise.Reconcilers.State;

/// <summary>What is still known of nodes that do not answer, and what depends on them.</summary>
public static class GoneNodes
{
    /// <summary>
    /// Whether a replica follows the node. If a failed master is forgotten, its replica is never elected
    /// (valkey-operator #43). Of servers that answer, their own word counts; of all others, the tables of the members.
    /// </summary>
    public static bool IsFollowed(ClusterView view, NodeId gone) =>
        view.ReplicasOf(gone).Any()
        || view.Tables.Any(table => table.Nodes.Any(node => node.MasterId == gone && view.Find(node.Id) is null));

    /// <summary>
    /// Whether a slot is open between the node and a master of ours. Forgetting the node would close the slot, and no
    /// rule would look for keys that were left behind.
    /// </summary>
    public static bool IsPeerOfOpenSlot(ClusterView view, NodeId gone) => view.Members.Any(member =>
        member.Server.IsMaster
        && member.Server.Myself.Migrating.Concat(member.Server.Myself.Importing).Any(open => open.Peer == gone));

    /// <summary>
    /// Whether the node may be in a pod that does not answer: in the pod that it names or, if it names none of
    /// ours, in any.
    /// </summary>
    public static bool MayReturn(ClusterView view, NodeId gone) =>
        PodOf(view, gone) is { } pod ? view.Unreachable.Contains(pod) : view.Unreachable.Count > 0;

    /// <summary>The pod that the node names by its hostname or id; null if that is no pod of this cluster.</summary>
    public static string? PodOf(ClusterView view, NodeId node)
    {
        var hostname = view.Members
            .Select(member => member.Server.Nodes.Find(node)?.Hostname)
            .FirstOrDefault(name => !string.IsNullOrEmpty(name)) ?? "";
        return new NodeNames(view.Observation.Key).PodOf(node, hostname);
    }
}
