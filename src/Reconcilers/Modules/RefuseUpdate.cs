using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Modules;

/// <summary>Keeps a rolling update from beginning where modules could keep its first server from starting.</summary>
public static class RefuseUpdate
{
    public static RuleResult Plan(ClusterView view) =>
        Refuse(view) is { } refusal ? RuleResult.Of([refusal]) : RuleResult.Nothing;

    /// <summary>Why no pod that works may be replaced; null where pods may.</summary>
    public static Refusal? Refuse(ClusterView view)
    {
        var modules = ModuleState.Of(view);
        var templates = view.Observation.Objects.StatefulSets.Where(view.IsOurs).Select(set => set.Spec!.Template);
        if (!view.Observation.WasFormed || !templates.Any() || InvalidSpec.Of(view).Count > 0)
        {
            return null;
        }

        var isAlone = view.Spec.ReplicasPerShard == 0;
        if (isAlone && templates.All(template => ModuleLines.Of(template.Spec) != modules.Lines))
        {
            return new Refusal(
                "ModuleNeedsReplica",
                "spec.modules: no pod is replaced, because a master would be the first to try these modules. "
                + "Set spec.replicasPerShard to 1, which can be undone afterwards, or revert the change");
        }

        return modules.Search is { } search && (search.HasFound || isAlone)
            && templates.All(template => PodTemplates.RedisOf(template)?.Image != view.Spec.Image)
                ? new Refusal(
                    "ModuleInUse",
                    $"spec.image: no pod is replaced while servers keep {string.Join(", ", modules.Held)}, which "
                    + $"{view.Spec.Image} may lack. Finish the removal, or put the module back into spec.modules")
                : null;
    }
}
