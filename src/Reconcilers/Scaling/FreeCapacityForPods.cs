using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Removes surplus replicas early when a pod that is to stay cannot be scheduled. If the user lowers the replica count
/// after a node is lost, that pod waits for the surplus pods' capacity, while they wait for it to be in sync.
/// </summary>
/// <remarks>
/// Until that pod runs and has synced, its shard may consist of the master alone, as while a pod is replaced. So the
/// rule handles one shard at a time, and only if the cluster is otherwise healthy.
/// </remarks>
public static class FreeCapacityForPods
{
    /// <summary>
    /// How long a pod must be unschedulable before surplus replicas are removed to free capacity for it. Meanwhile its
    /// lost node may come back, or another may be added.
    /// </summary>
    static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(1);

    /// <summary>Phrases in the scheduler's message that mean that other pods are in the way.</summary>
    static readonly string[] CapacityPhrases = ["anti-affinity", "Insufficient"];

    public static RuleResult Plan(ClusterView view)
    {
        if (!view.IsFormed)
        {
            return RuleResult.Nothing;
        }

        var missing = (
            from shard in Enumerable.Range(0, view.Spec.Shards)
            from ordinal in Enumerable.Range(0, view.Spec.ServersPerShard)
            let pod = view.Observation.Pod(shard, ordinal)
            where pod?.Server is null
            select pod).ToList();
        return missing is [{ Shard: var first }, ..]
            && missing.TrueForAll(pod =>
                pod is not null && HasSurplus(view, pod.Shard) && IsBlockedByOtherPods(view, pod))
            && view.Members.All(member => IsLeaderOrInSync(view, member))
            && view.StatefulSet(first) is { Metadata.DeletionTimestamp: null } set
            && view.MasterOf(first) is { } master
                ? Remove(view, set, master)
                : RuleResult.Nothing;
    }

    static RuleResult Remove(ClusterView view, V1StatefulSet set, Member master) =>
        ForkHeadroom.DescribeShortage(master) is { } lack
            ? RuleResult.Refuse("NoMemoryForFork", $"the surplus replicas of shard {master.Shard} stay, as {lack}")
            : RemoveReplicas.Remove(view, set, master);

    /// <summary>
    /// Whether the shard still has more pods than the spec asks for. If removing one shard's surplus pods did not get
    /// its missing pod running, the other shards keep theirs, as that pod may stay unschedulable.
    /// </summary>
    static bool HasSurplus(ClusterView view, int shard) =>
        view.StatefulSet(shard)?.Spec?.Replicas > view.Spec.ServersPerShard;

    /// <summary>
    /// Whether the scheduler's message says that other pods keep this one from being scheduled. A message that mentions
    /// a volume does not count: the volume may have been lost with its node, and the pod would then never fit.
    /// </summary>
    static bool IsBlockedByOtherPods(ClusterView view, PodObservation pod) =>
        pod.StartProblem is { Reason: "Unschedulable", Message: var why }
        && view.Observation.At - pod.Pod.Metadata.CreationTimestamp > GracePeriod
        && CapacityPhrases.Any(phrase => why.Contains(phrase, StringComparison.Ordinal))
        && !why.Contains("volume", StringComparison.OrdinalIgnoreCase);

    static bool IsLeaderOrInSync(ClusterView view, Member member) =>
        view.LeaderOf(member.Shard)?.Id == member.Id || ServerHealth.IsInSyncWithItsShard(view, member);
}
