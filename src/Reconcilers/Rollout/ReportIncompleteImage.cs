using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Reports programs that the pod scripts need and <c>spec.image</c> lacks, without blocking a fix.</summary>
public static class ReportIncompleteImage
{
    public static RuleResult ForStart(ClusterView view) =>
        Report(view, MissingPrograms.ForStart, "no server starts from it");

    public static RuleResult ForVolumes(ClusterView view) => view.Spec.Storage is null
        ? RuleResult.Nothing
        : Report(view, MissingPrograms.ForVolume, "its servers run without some volume safety checks");

    static RuleResult Report(ClusterView view, Func<PodObservation, string[]> findLacking, string consequence)
    {
        var lacking = from shard in RolloutState.Of(view).Shards
                      from pod in shard.Pods
                      let programs = findLacking(pod)
                      where programs.Length > 0 && shard.IsCurrent(pod)
                      select string.Join(", ", programs);
        return lacking.FirstOrDefault() is { } first
            ? RuleResult.Refuse(
                "ImageIncomplete",
                $"spec.image {view.Spec.Image} lacks {first}, so {consequence}: choose an image with a shell and the "
                + "usual tools, such as the official Debian or Alpine variant, or add these programs to yours")
            : RuleResult.Nothing;
    }
}
