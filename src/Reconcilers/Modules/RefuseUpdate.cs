using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Modules;

/// <summary>Blocks a rolling update if modules could keep its first server from starting.</summary>
public static class RefuseUpdate
{
    public static RuleResult Plan(ClusterView view) =>
        Refuse(view) is { } refusal ? RuleResult.Of([refusal]) : RuleResult.Nothing;

    /// <summary>Returns why modules forbid replacing a healthy pod in a rolling update; null if they do not.</summary>
    public static Refusal? Refuse(ClusterView view)
    {
        var modules = ModuleState.Of(view);
        var templates = view.Observation.Objects.StatefulSets.Where(view.IsOurs).Select(set => set.Spec!.Template);
        if (!view.Observation.WasFormed || !templates.Any() || InvalidSpec.Of(view).Count > 0)
        {
            return null;
        }

        var isNewImage = templates.All(template => PodTemplates.DesiredImageOf(template) != view.Spec.Image);
        var areNewLines = templates.All(template => ModuleVariable.Of(template.Spec) != modules.Lines);
        if (view.Spec.ReplicasPerShard == 0 && (areNewLines || (isNewImage && modules.Files.Count > 0)))
        {
            return new Refusal(
                "ModuleNeedsReplica",
                $"spec.{(areNewLines ? "modules" : "image")}: no pod is replaced, because a master would be the first "
                + "to try the new modules. "
                + "Set spec.replicasPerShard to 1, which can be undone afterwards, or revert the change");
        }

        return isNewImage && modules.Search is { } search && (search.HasFound || view.Spec.ReplicasPerShard == 0)
            ? new Refusal(
                "ModuleInUse",
                $"spec.image: no pod is replaced while servers keep {string.Join(", ", modules.StillLoaded)}, which "
                + $"{view.Spec.Image} may lack. Finish the removal, or put the module back into spec.modules")
            : null;
    }
}
