using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Refuses to give masters less memory than they use. They would evict keys at once, or refuse writes, and reverting
/// the change brings no key back: a limit of 800Mi instead of 8000Mi must not cost data. It also refuses a
/// <c>maxmemory</c> above the limit of the pods, as the kernel would end servers before they evict a key or refuse a
/// write.
/// </summary>
public static class RefuseLessMemory
{
    public static RuleResult Plan(ClusterView view) =>
        (KeptVolumes.RefuseOutOfMemory(view) ?? RefusePods(view) ?? RefuseMaxMemory(view)) is { } refusal
            ? RuleResult.Of([refusal])
            : RuleResult.Nothing;

    /// <summary>Why no pod may be replaced; null where pods may.</summary>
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
    /// Pods that are too small for their kept volumes are not refused while an update gives them enough memory, which
    /// <see cref="RefusePods"/> has checked. A refusal would block their resize.
    /// </summary>
    static Refusal? RefuseMaxMemory(ClusterView view)
    {
        var refusal = MemoryLimit.RefuseMaxMemory(view);
        var isBeingResolved = refusal?.Reason == "InsufficientMemory"
            && IsUpdateDue(view)
            && view.Masters.Any(master => KeptVolumes.IsUnlimited(view, master));
        return isBeingResolved ? null : refusal;
    }

    static bool IsUpdateDue(ClusterView view) => RollState.Of(view).Shards.Any(shard => shard.IsDue);
}
