using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;
/// <summary>
/// A StatefulSet with a claim template stops at its first pod without a volume, and makes or ends no pod of a higher
/// ordinal (kubernetes #141876). So pods get their volumes from the lowest ordinal up. If a higher pod ends out of
/// turn, the StatefulSet loses its claim template until that pod is back.
/// </summary>
public static class AddVolumes
{
    public static RuleResult Unblock(ClusterView view) => (
        from shard in RollState.Of(view).Shards.Concat(RollState.Of(view).Leaving)
        where view.LacksVolumes && VolumeClaims.TemplateOf(shard.Set) is not null && IsBlocked(view, shard)
        select ReplaceStatefulSet.PlanWithoutVolumes(view, shard)).FirstOrDefault(RuleResult.Nothing);

    /// <summary>Whether a StatefulSet with volumes would not make the pod of this ordinal.</summary>
    public static bool MustWait(ClusterView view, ShardRoll shard, int ordinal) =>
        (view.Spec.Storage is not null || VolumeClaims.TemplateOf(shard.Set) is not null)
        && shard.Pods.Any(pod => pod.Ordinal < ordinal && pod.LacksVolume);

    /// <summary>Whether such a pod is to be made or removed.</summary>
    public static bool IsBlocked(ClusterView view, ShardRoll shard)
    {
        var (pods, wanted) = (view.Observation.PodsOf(shard.Shard).ToList(), shard.Set.Spec!.Replicas ?? 1);
        var missing = Enumerable.Range(0, wanted).Except(pods.Select(pod => pod.Ordinal));
        var needless = from pod in pods
                       where !pod.IsTerminating
                       where pod.Ordinal >= wanted || pod.Pod.Status?.Phase is "Failed" or "Succeeded"
                       select pod.Ordinal;
        return missing.Concat(needless).Any(ordinal => MustWait(view, shard, ordinal));
    }
}
