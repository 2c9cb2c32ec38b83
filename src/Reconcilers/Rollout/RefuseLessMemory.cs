using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Refuses to give masters less memory than they use. They would evict keys or reject writes at once, and reverting
/// would bring no key back: a typo such as 800Mi for 8000Mi must not lose data. It also refuses a <c>maxmemory</c>
/// above the pods' memory limit, as servers would be OOM-killed before they evict a key or reject a write.
/// </summary>
public static class RefuseLessMemory
{
    public static RuleResult Plan(ClusterView view) =>
        (ExistingVolumes.RefuseOutOfMemory(view) ?? RefusePods(view) ?? RefuseMaxMemory(view)) is { } refusal
            ? RuleResult.Of([refusal])
            : RuleResult.Nothing;

    /// <summary>Returns a refusal to replace pods if the keys would not fit the new memory limit, or null.</summary>
    public static Refusal? RefusePods(ClusterView view)
    {
        if (!IsUpdateDue(view))
        {
            return null;
        }

        var directives = RedisConfig.Directives(view.Observation.Cluster, RedisConfig.MemoryLimit(view.Spec.Resources));
        return MemoryLimit.Refuse(
            view,
            directives,
            source: "spec.resources.limits.memory or spec.config",
            consequence: "maxmemory stays as it is, and no pod is replaced");
    }

    /// <summary>
    /// Returns the refusal of the desired <c>maxmemory</c>, or null. There is none while pods that are too small are
    /// being enlarged, as it would block that resize: pods on reused volumes, or those of a reverted scale-in.
    /// </summary>
    static Refusal? RefuseMaxMemory(ClusterView view)
    {
        var refusal = MemoryLimit.RefuseMaxMemory(view);
        var isBeingResolved = refusal?.Reason == "InsufficientMemory"
            && IsUpdateDue(view)
            && (view.Masters.Any(master => ExistingVolumes.IsUnlimited(view, master))
                || ConfigState.Of(view).SmallestLimit < RedisConfig.MemoryLimit(view.Spec.Resources));
        return isBeingResolved ? null : refusal;
    }

    static bool IsUpdateDue(ClusterView view) => RolloutState.Of(view).Shards.Any(shard => shard.NeedsUpdate);
}
