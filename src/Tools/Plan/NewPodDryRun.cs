using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Plan;

/// <summary>Dry-runs the pods that a plan would create, unless a StatefulSet template's dry run covers them.</summary>
static class NewPodDryRun
{
    /// <summary>Returns the dry run of the pod that a step would recreate or resize, or null for other steps.</summary>
    public static PodAdmissionCheck? SuccessorOf(IStep step) =>
        (step as ReplacePod)?.Successor ?? (step as Handover)?.ReplacementPod ?? (step as ResizePod)?.Successors;

    /// <summary>Whether the planned change creates or resizes pods, which the API server would have to admit.</summary>
    public static bool HasNewPods(Forecast forecast) =>
        forecast.Actions.Any(action => action.Step is ChangeTemplate || SuccessorOf(action.Step) is not null || AddsPods(action));

    /// <summary>
    /// Returns why the API server would reject the next pod that a running update recreates or resizes. Returns null if
    /// it would not, or if the plan first changes the pod template, which has its own dry run.
    /// </summary>
    public static async Task<Refusal?> RefuseSuccessorAsync(Forecast forecast, StepContext context, CancellationToken cancellationToken)
    {
        var first = forecast.Actions.Select(action => action.Step).FirstOrDefault(step => step is ChangeTemplate || SuccessorOf(step) is not null);
        if (first is null || SuccessorOf(first) is not { } successor)
        {
            return null;
        }

        try
        {
            return ToRefusal(await successor.FindRefusalAsync(context, cancellationToken));
        }
        catch (KubernetesApiException error) when (error.IsForbidden || error.IsNotFound)
        {
            return null;
        }
    }

    /// <summary>Returns why the pods of added shards or replicas would be rejected, or null.</summary>
    public static async Task<Refusal?> RefuseAddedAsync(
        Forecast forecast, ClusterObservation observation, StepContext context, CancellationToken cancellationToken)
    {
        if (forecast.Actions.Where(AddsPods).ToList() is not [var first, ..] adding)
        {
            return null;
        }

        var set = first.Step is ApplyObject<V1StatefulSet> { Desired: var desired }
            ? desired with { Metadata = desired.Metadata with { Uid = Guid.Empty.ToString() } }
            : observation.Objects.StatefulSets.FirstOrDefault(live => first.Target == $"{live.Kind}/{live.Metadata.Name}");
        if (set is null)
        {
            return null;
        }

        var pods = new PodAdmissionCheck(ObjectReference.Of(set), first.Pods[0])
        {
            PodsForQuota = [.. adding.SelectMany(action => action.Pods)],
        };
        return ToRefusal(await pods.ExplainMissingAsync(
            set, hasClaim: observation.ClaimOf(pods.Name) is not null, context, cancellationToken));
    }

    /// <summary>Whether the user may dry-run pods. Sends an invalid one, since authorization comes first.</summary>
    public static async Task<bool> MayCreatePodsAsync(
        IKubernetesApi kubernetes, string ns, CancellationToken cancellationToken)
    {
        try
        {
            await kubernetes.DryRunCreateAsync<V1Pod>(ns, new() { ["spec"] = "none" }, cancellationToken);
            return true;
        }
        catch (KubernetesApiException error)
        {
            return !error.IsForbidden;
        }
    }

    public static bool AddsPods(ForecastAction action) =>
        action is { Kind: ActionKind.AddPods or ActionKind.Create, Pods.Count: > 0 };

    static Refusal? ToRefusal(StepOutcome? outcome) => outcome is null ? null : new Refusal(outcome.Event!, outcome.Message);
}
