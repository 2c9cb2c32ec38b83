using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Removes surplus replicas early when a pod that stays has no place. After a host is lost for good, the user asks for
/// fewer replicas; then the pod waits for the room of the surplus ones, and they wait until it is in sync.
/// </summary>
/// <remarks>
/// Until that pod runs and has its copy, its shard may consist of the master alone, as while a pod is replaced. So this
/// happens in one shard at a time, and only if the cluster lacks nothing else.
/// </remarks>
public static class MakeRoomForPods
{
    /// <summary>In this time the host may come back, or another one be added.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>How the scheduler says that other pods are in the way.</summary>
    static readonly string[] CrowdedOut = ["anti-affinity", "Insufficient"];

    public static RuleResult Plan(ClusterView view)
    {
        if (!view.IsFormed)
        {
            return RuleResult.Nothing;
        }

        var missing = (
            from shard in Enumerable.Range(0, view.Spec.Shards)
            from ordinal in Enumerable.Range(0, view.Spec.NodesPerShard)
            let pod = view.Observation.Pod(shard, ordinal)
            where pod?.Server is null
            select pod).ToList();
        return missing is [{ Shard: var first }, ..]
            && missing.TrueForAll(pod => pod is not null && HasSurplus(view, pod.Shard) && IsCrowdedOut(view, pod))
            && view.Members.All(member => IsLeaderOrInSync(view, member))
            && view.StatefulSet(first) is { Metadata.DeletionTimestamp: null } set
            && view.MasterOf(first) is { } master
                ? Remove(view, set, master)
                : RuleResult.Nothing;
    }

    static RuleResult Remove(ClusterView view, V1StatefulSet set, Member master) =>
        ForkRoom.FindLack(master) is { } lack
            ? RuleResult.Refuse("NoMemoryForFork", $"the surplus replicas of shard {master.Shard} stay, as {lack}")
            : RemoveReplicas.Remove(view, set, master);

    /// <summary>
    /// A shard without surplus pods has had its turn. Until its missing pod runs, the other shards keep theirs: that
    /// pod may find no place even now.
    /// </summary>
    static bool HasSurplus(ClusterView view, int shard) =>
        view.StatefulSet(shard)?.Spec?.Replicas > view.Spec.NodesPerShard;

    /// <summary>
    /// Whether other pods take the place of this one, which only the scheduler's message tells. If it mentions a
    /// volume, that may have been lost with its host, and then there never is a place.
    /// </summary>
    static bool IsCrowdedOut(ClusterView view, PodObservation pod) =>
        pod.StartProblem is { Reason: "Unschedulable", Message: var why }
        && view.Observation.At - pod.Pod.Metadata.CreationTimestamp > Patience
        && CrowdedOut.Any(words => why.Contains(words, StringComparison.Ordinal))
        && !why.Contains("volume", StringComparison.OrdinalIgnoreCase);

    static bool IsLeaderOrInSync(ClusterView view, Member member) =>
        view.LeaderOf(member.Shard)?.Id == member.Id || NodeHealth.IsInSyncWithItsShard(view, member);
}
