using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>Checks whether an unresponsive server's keys may survive in its own or a replica's process.</summary>
static class SurvivingCopies
{
    /// <summary>
    /// How long a node can stay Ready without reporting (node-monitor-grace-period: 40 s, or 50 s since Kubernetes
    /// 1.32).
    /// </summary>
    static readonly TimeSpan NodeGracePeriod = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Describes the first unresponsive server, this one or a replica, that may be alive; null if all have exited.
    /// </summary>
    public static string? FindPossibleCopy(ClusterView view, NodeId server) =>
        FirstAlive(view, ReplicasOf(view, server).Prepend(server));

    /// <summary>Describes another, unresponsive server of the shard that may be alive; null if all exited.</summary>
    public static string? FindAmongSiblings(ClusterView view, int shard, NodeId server) =>
        FirstAlive(
            view,
            MemberAnnotation.ReadAll(view.StatefulSet(shard)).Select(entry => entry.Id).Where(id => id != server));

    /// <summary>Returns the IDs that any server lists as replicas of this server.</summary>
    public static IEnumerable<NodeId> ReplicasOf(ClusterView view, NodeId server) => new SortedSet<NodeId>(
        from member in view.Members
        from other in member.Server.NodeTable.Nodes
        where other.MasterId == server && !other.IsInHandshake
        select other.Id);

    /// <summary>
    /// Describes an unresponsive server that may be alive, in any shard without a master; null if all have exited. Any
    /// such server may hold the keys of slots whose owner is unknown.
    /// </summary>
    public static string? FindInShardsWithoutMaster(ClusterView view) =>
        FirstAlive(view, FindLostMembers(view).Select(entry => entry.Id));

    /// <summary>Returns the member annotations of unresponsive servers in shards that have no master.</summary>
    public static IEnumerable<MemberAnnotation> FindLostMembers(ClusterView view) =>
        from set in view.Observation.Objects.StatefulSets
        where view.IsOurs(set) && ClusterMetadata.ShardOf(set.Metadata) is { } shard && view.MasterOf(shard) is null
        from entry in MemberAnnotation.ReadAll(set)
        where view.Find(entry.Id) is null
        select entry;

    static string? FirstAlive(ClusterView view, IEnumerable<NodeId> servers)
    {
        foreach (var id in servers.Where(id => view.Find(id) is null))
        {
            var fate = ServerFate.Of(view, id);
            if (fate.Exit != ExitCertainty.Proven && !IsBeingKilled(view, id, fate))
            {
                return ServerTrace.Of(view, id) is { } trace
                    ? $"{trace.Pod} (server {id}): {fate.Description}"
                    : $"server {id}: {fate.Description}";
            }
        }

        return null;
    }

    /// <summary>
    /// Whether the kubelet is killing the process, as its node has reported since the pod was replaced. The keys cannot
    /// be recovered then, so waiting is pointless.
    /// </summary>
    static bool IsBeingKilled(ClusterView view, NodeId id, ServerFate fate) =>
        fate.Exit == ExitCertainty.Likely
        && ServerTrace.Of(view, id) is { NodeName: { } nodeName } trace
        && view.Observation.FindNode(nodeName) is { IsReady: true }
        && view.Observation.Pods.Any(successor =>
            successor.Name == trace.Pod
            && successor.Uid != trace.PodUid
            && successor.Pod.Metadata.CreationTimestamp < view.Observation.At - NodeGracePeriod);
}
