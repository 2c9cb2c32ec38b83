using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Whether the keys of a node that does not answer may survive: in its process or in one of its replicas.
/// </summary>
static class SurvivingCopies
{
    /// <summary>
    /// For so long a host may be called ready although it reports nothing (node-monitor-grace-period: 40 s, 50 s since
    /// Kubernetes 1.32).
    /// </summary>
    static readonly TimeSpan Silence = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The first node that may live and hold keys of this one, with what is known of it; null when all are gone.
    /// </summary>
    public static string? FindPossibleCopy(ClusterView view, NodeId node) =>
        FirstAlive(view, FollowersOf(view, node).Prepend(node));

    /// <summary>The same among the other nodes that are noted in the node's shard.</summary>
    public static string? FindAmongSiblings(ClusterView view, int shard, NodeId node) =>
        FirstAlive(view, MemberNote.ReadAll(view.StatefulSet(shard)).Select(note => note.Id).Where(id => id != node));

    /// <summary>The nodes that any server takes for replicas of the node.</summary>
    public static IEnumerable<NodeId> FollowersOf(ClusterView view, NodeId node) => new SortedSet<NodeId>(
        from member in view.Members
        from other in member.Server.Nodes.Nodes
        where other.MasterId == node && !other.IsInHandshake
        select other.Id);

    /// <summary>
    /// The same for slots whose owner is unknown: any noted node of a shard without a master may hold their keys.
    /// </summary>
    public static string? FindInShardsWithoutMaster(ClusterView view) =>
        FirstAlive(view, NotesOfLostNodes(view).Select(note => note.Id));

    /// <summary>What is noted of nodes that do not answer, in shards that have no master any more.</summary>
    public static IEnumerable<MemberNote> NotesOfLostNodes(ClusterView view) =>
        from set in view.Observation.Objects.StatefulSets
        where view.IsOurs(set) && ClusterMetadata.ShardOf(set.Metadata) is { } shard && view.MasterOf(shard) is null
        from note in MemberNote.ReadAll(set)
        where view.Find(note.Id) is null
        select note;

    static string? FirstAlive(ClusterView view, IEnumerable<NodeId> nodes)
    {
        foreach (var id in nodes.Where(id => view.Find(id) is null))
        {
            var fate = NodeFate.Of(view, id);
            if (fate.End != ProcessEnd.Proven && !IsBeingEnded(view, id, fate))
            {
                return NodeTrace.Of(view, id) is { } trace
                    ? $"{trace.Pod} (server {id}): {fate.Description}"
                    : $"server {id}: {fate.Description}";
            }
        }

        return null;
    }

    /// <summary>
    /// Whether the kubelet is ending the process, as it has reported since the pod was replaced. Its keys cannot be
    /// brought back then, only waited for until they are gone.
    /// </summary>
    static bool IsBeingEnded(ClusterView view, NodeId id, NodeFate fate) =>
        fate.End == ProcessEnd.Likely
        && NodeTrace.Of(view, id) is { Host: { } host } trace
        && view.Observation.Host(host) is { IsReady: true }
        && view.Observation.Pods.Any(successor =>
            successor.Name == trace.Pod
            && successor.Uid != trace.PodUid
            && successor.Pod.Metadata.CreationTimestamp < view.Observation.At - Silence);
}
