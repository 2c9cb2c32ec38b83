using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Says which programs the image of the spec lacks. The report holds no correction back.</summary>
public static class ReportIncompleteImage
{
    public static RuleResult Plan(ClusterView view)
    {
        var problems = from shard in RollState.Of(view).Shards
                       from pod in shard.Pods
                       let problem = Describe(view, pod)
                       where problem is not null && shard.IsCurrent(pod)
                       select problem;
        return problems.FirstOrDefault() is { } first
            ? RuleResult.Refuse(
                "ImageIncomplete",
                $"spec.image {view.Spec.Image} lacks {first}: choose an image with a shell and the usual tools, such "
                + "as the official Debian or Alpine variant, or add these programs to yours")
            : RuleResult.Nothing;
    }

    static string? Describe(ClusterView view, PodObservation pod) =>
        LackingPrograms.ForStart(pod) is [_, ..] needed ? $"{string.Join(", ", needed)}, so no server starts from it"
        : view.Spec.Storage is not null && LackingPrograms.ForVolume(pod) is [_, ..] guards
            ? $"{string.Join(", ", guards)}, so its servers run without all guards of their volumes"
        : null;
}
