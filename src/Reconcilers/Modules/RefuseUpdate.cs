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

        var isNewImage = templates.All(template => PodTemplates.RedisOf(template)?.Image != view.Spec.Image);
        var areNewLines = templates.All(template => ModuleLines.Of(template.Spec) != modules.Lines);
        var mayLack = modules.Files.Count > 0 && templates.All(template => !HasTag(template, view.Spec.Image));
        if (view.Spec.ReplicasPerShard == 0 && (areNewLines || mayLack))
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
                $"spec.image: no pod is replaced while servers keep {string.Join(", ", modules.Held)}, which "
                + $"{view.Spec.Image} may lack. Finish the removal, or put the module back into spec.modules")
            : null;
    }

    /// <summary>A webhook may have changed the image's registry, or added its digest.</summary>
    static bool HasTag(V1PodTemplateSpec template, string image) =>
        $"/{PodTemplates.RedisOf(template)?.Image}@".Contains($"/{image.Split('/')[^1]}@", StringComparison.Ordinal);
}
