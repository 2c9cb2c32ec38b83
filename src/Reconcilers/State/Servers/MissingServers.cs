namespace Slotwise.Reconcilers.State;

/// <summary>Finds what is still known about unresponsive servers, and what depends on them.</summary>
public static class MissingServers
{
    /// <summary>
    /// Whether the unresponsive server still has a replica. If a failed master is forgotten, its replica is never
    /// elected (valkey-operator #43). Members report their own master; for other servers, CLUSTER NODES is used.
    /// </summary>
    public static bool HasReplica(ClusterView view, NodeId missing) =>
        view.ReplicasOf(missing).Any()
        || view.Tables.Any(table => table.Nodes.Any(node => node.MasterId == missing && view.Find(node.Id) is null));

    /// <summary>
    /// Whether one of our masters is migrating a slot to or from the unresponsive server. CLUSTER FORGET would close
    /// that slot, and no rule would search for the keys left behind.
    /// </summary>
    public static bool IsPeerOfOpenSlot(ClusterView view, NodeId missing) => view.Members.Any(member =>
        member.Server.IsMaster
        && member.Server.Myself.Migrating.Concat(member.Server.Myself.Importing).Any(open => open.Peer == missing));

    /// <summary>
    /// Whether the server may come back: the pod that its hostname or node ID names is unreachable, or it names none of
    /// our pods and any pod is unreachable.
    /// </summary>
    public static bool MayReturn(ClusterView view, NodeId missing) =>
        PodOf(view, missing) is { } pod ? view.Unreachable.Contains(pod) : view.Unreachable.Count > 0;

    /// <summary>Returns the other masters of a master's shard that it still lists, and that may return.</summary>
    public static IEnumerable<ClusterNode> FindFormerMasters(ClusterView view, Member master) =>
        from node in master.Server.NodeTable.Nodes
        where node.IsMaster && view.Find(node.Id) is null
        let pod = PodOf(view, node.Id)
        where pod is not null && ClusterNames.IsPodOf(view.Observation.Key.Name, master.Shard, pod)
        where MayReturn(view, node.Id)
        select node;

    /// <summary>Returns the pod that a server's hostname or node ID names; null if it is not one of ours.</summary>
    public static string? PodOf(ClusterView view, NodeId node)
    {
        var hostname = view.Members
            .Select(member => member.Server.NodeTable.Find(node)?.Hostname)
            .FirstOrDefault(name => !string.IsNullOrEmpty(name)) ?? "";
        return new PodResolver(view.Observation.Key).PodOf(node, hostname);
    }
}
