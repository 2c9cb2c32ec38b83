using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Volumes;
/// <summary>
/// Unblocks a shard while volumes are being added. A StatefulSet with a claim template stops at its first pod without a
/// volume, and creates or deletes no higher ordinal (kubernetes #141876), so volumes are added from the lowest ordinal
/// up. If a higher pod goes away early, the claim template is removed until that pod is back.
/// </summary>
public static class AddVolumes
{
    public static RuleResult Unblock(ClusterView view) => (
        from shard in RolloutState.Of(view).Shards.Concat(RolloutState.Of(view).SurplusShards)
        where view.LacksVolumes && VolumeClaims.TemplateOf(shard.Set) is not null && IsBlocked(view, shard)
        select ReplaceStatefulSet.PlanWithoutVolumes(view, shard)).FirstOrDefault(RuleResult.Nothing);

    /// <summary>
    /// Whether the pod with this ordinal cannot be recreated yet: a StatefulSet with a claim template stops at a lower
    /// pod that has no volume.
    /// </summary>
    public static bool MustWait(ClusterView view, ShardRollout shard, int ordinal) =>
        (view.Spec.Storage is not null || VolumeClaims.TemplateOf(shard.Set) is not null)
        && shard.Pods.Any(pod => pod.Ordinal < ordinal && pod.LacksVolume);

    /// <summary>
    /// Whether the shard's StatefulSet must create or remove a pod, but is stuck at a lower ordinal whose pod predates
    /// the claim template and has no volume.
    /// </summary>
    public static bool IsBlocked(ClusterView view, ShardRollout shard)
    {
        var (pods, wanted) = (view.Observation.PodsOf(shard.Shard).ToList(), shard.Set.Spec!.Replicas ?? 1);
        var missing = Enumerable.Range(0, wanted).Except(pods.Select(pod => pod.Ordinal));
        var toRemove = from pod in pods
                       where !pod.IsTerminating
                       where pod.Ordinal >= wanted || pod.Pod.Status?.Phase is "Failed" or "Succeeded"
                       select pod.Ordinal;
        return missing.Concat(toRemove).Any(ordinal => MustWait(view, shard, ordinal));
    }
}
