using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Plan;

/// <summary>Asks the API server about those pods of a forecast that no change of a template speaks for.</summary>
static class PodOutlook
{
    /// <summary>The pod that is to follow the one that a step gives up or resizes; null for any other step.</summary>
    public static NewPods? SuccessorOf(IStep step) =>
        (step as ReplacePod)?.Successor ?? (step as Handover)?.Successor ?? (step as ResizePod)?.Successors;

    /// <summary>Whether the forecast needs the API server to admit pods.</summary>
    public static bool HasNewPods(Forecast forecast) =>
        forecast.Actions.Any(action => action.Step is ChangeTemplate || SuccessorOf(action.Step) is not null || AddsPods(action));

    /// <summary>Why an update that has begun cannot go on; null if it can, or if a template is changed first.</summary>
    public static async Task<Refusal?> RefuseSuccessorAsync(Forecast forecast, StepContext context, CancellationToken cancellationToken)
    {
        var first = forecast.Actions.Select(action => action.Step).FirstOrDefault(step => step is ChangeTemplate || SuccessorOf(step) is not null);
        if (first is null || SuccessorOf(first) is not { } successor)
        {
            return null;
        }

        try
        {
            return ToRefusal(await successor.RefuseAsync(context, cancellationToken));
        }
        catch (KubernetesApiException error) when (error.IsForbidden || error.IsNotFound)
        {
            return null;
        }
    }

    /// <summary>Why the pods of further shards or replicas would not be created; null if they would.</summary>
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

        var pods = new NewPods(ObjectReference.Of(set), first.Pods[0]) { Counted = [.. adding.SelectMany(action => action.Pods)] };
        return ToRefusal(await pods.RefuseMissingAsync(set, hasClaim: observation.ClaimOf(pods.Name) is not null, context, cancellationToken));
    }

    /// <summary>Whether the user may have the API server check a pod. Rights are checked before the pod is read.</summary>
    public static async Task<bool> MayAskAsync(IKubernetesApi kubernetes, string ns, CancellationToken cancellationToken)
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
