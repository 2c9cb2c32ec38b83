using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Masters;

/// <summary>Decides whether a Redis server is serving, in sync with its master, and ready.</summary>
public static class ServerHealth
{
    /// <summary>Whether the server is serving and its container is ready. The exporter is ignored.</summary>
    public static bool IsReady(ClusterView view, Member member) => member.Pod.IsServerReady && IsServing(view, member);

    /// <summary>
    /// Whether the server is serving and the entire pod is ready, which proves that its template works.
    /// </summary>
    public static bool IsFullyReady(ClusterView view, Member member) => member.Pod.IsReady && IsServing(view, member);

    /// <summary>
    /// Whether the server is serving as the master of its shard or as a replica in sync with that master. The pod may
    /// still be unready because of another container.
    /// </summary>
    public static bool IsServing(ClusterView view, Member member) =>
        !member.Pod.IsTerminating
        && !member.Server.Info.IsLoading
        && member.Server.Cluster.IsOk
        && (member.Server.IsMaster
            ? view.LeaderOf(member.Shard)?.Id == member.Id
            : IsInSyncWithItsShard(view, member));

    /// <summary>Whether the replica is a complete copy of the master of its own shard.</summary>
    public static bool IsInSyncWithItsShard(ClusterView view, Member member) =>
        member.Server.IsInSync
        && view.LeaderOf(member.Shard) is { } master
        && member.Server.Myself.MasterId == master.Id
        && !IsCutOff(view, master, member);

    /// <summary>
    /// Whether the replica reports a link that its master no longer has, as after a partition or the loss of a node. A
    /// replica only listens, so it notices only after repl-timeout (60 s). Behind proxies, a master does not see the
    /// pods' addresses, so the number of its replica connections decides.
    /// </summary>
    public static bool IsCutOff(ClusterView view, Member master, Member replica) =>
        replica.Server.IsInSync
        && replica.Server.Myself.MasterId == master.Id
        && !master.Server.Info.Replicas.Any(known => known.Ip == replica.Address)
        && master.Server.Info.ConnectedReplicas - master.Server.Info.StreamReaders
            < view.ReplicasOf(master.Id).Count(other => other.Server.IsInSync);
}
