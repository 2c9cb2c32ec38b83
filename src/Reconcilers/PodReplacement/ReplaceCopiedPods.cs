using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.PodReplacement;

/// <summary>
/// Replaces pods restored from a Kubernetes backup that can never join this cluster, as they were created in another
/// namespace or for another cluster UID. Their volumes stay, and start.sh discards the peer addresses stored there.
/// </summary>
public static class ReplaceCopiedPods
{
    const string Reason = "it was made for another cluster";

    public static RuleResult Plan(ClusterView view)
    {
        if (InvalidSpec.Of(view).Count > 0)
        {
            return RuleResult.Nothing;
        }

        var copies = view.Observation.Pods
            .Where(pod => !pod.IsTerminating && LastCopy.IsOfAnotherCluster(view, pod.Pod.Spec))
            .ToList();
        var shards = RolloutState.Of(view).Shards;

        // Change one StatefulSet's template per reconcile: such a step is skipped if any other StatefulSet has changed
        // since planning, so a second one would not run.
        var templates =
            shards.Where(shard => LastCopy.IsOfAnotherCluster(view, shard.Set.Spec!.Template.Spec)).ToList();
        var pods = from pod in copies
                   where !pod.IsBeingRestored
                   from shard in shards.Except(templates)
                   where shard.Shard == pod.Shard && shard.IsTemplateObserved
                   let request = new ReplacementRequest(shard, pod, ReplacementClass.Lost, Reason)
                   from step in ReplacementGate.Decide(view, request).Steps.OfType<ReplacePod>()
                   select new DeleteCopiedPod(step);
        return new RuleResult(
            [.. templates.Take(1).SelectMany(shard => RolloutSteps.ChangeTemplate(view, shard).Steps), .. pods],
            [],
            [.. copies.Where(pod => LastCopy.MayBeInCopiedPod(view, pod)).Select(Refuse)]);
    }

    static Refusal Refuse(PodObservation pod) => new(
        "PodOfEarlierCluster",
        $"{pod.Name} was made for an earlier cluster of this name and cannot join this one. It is not replaced, as it "
        + "may have keys in its memory alone: see PodOfEarlierCluster in docs/conditions.md");
}

/// <summary>
/// Deletes a pod that a Kubernetes backup tool copied from another cluster, before its preStop hook can ask that
/// original cluster to fail over.
/// </summary>
public sealed record DeleteCopiedPod(ReplacePod Allowed) : IObjectStep, IRepair
{
    ObjectReference Pod => new(Allowed.Namespace, Allowed.Name, Allowed.Uid);

    /// <summary>
    /// Deletes the pod only after the ConfigMap is updated: one restored from a Kubernetes backup still has the
    /// original cluster's bus port.
    /// </summary>
    public int Stage => Stages.Last;

    public StepLabel Label => new("delete-copied-pod", Pod.Name);

    public string Description => $"replace {Pod}, which was made for another cluster";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        // With a grace period of 0, Kubernetes would not wait for the server to exit.
        var options = new DeleteOptions { PreconditionUid = Pod.Uid, GracePeriodSeconds = 1 };
        await api.DeleteAsync<V1Pod>(Pod.Namespace, Pod.Name, options, cancellationToken);
        return StepOutcome.Done("Deleted", $"deleted pod {Pod}, which was made for another cluster; its volume stays");
    }
}
