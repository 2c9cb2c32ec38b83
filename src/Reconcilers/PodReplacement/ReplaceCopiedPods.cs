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
    public static RuleResult Plan(ClusterView view)
    {
        if (InvalidSpec.Of(view).Count > 0)
        {
            return RuleResult.Nothing;
        }

        var copies = view.Observation.Pods.Where(pod => !pod.IsTerminating && IsCopy(view, pod.Pod.Spec)).ToList();
        var kept = copies.FindAll(pod => MayHaveKeysInMemory(view, pod));
        var shards = RolloutState.Of(view).Shards;

        // Change one StatefulSet's template per reconcile: such a step is skipped if any other StatefulSet has changed
        // since planning, so a second one would not run.
        var templates = shards.Where(shard => IsCopy(view, shard.Set.Spec!.Template.Spec)).ToList();
        var pods = from pod in copies.Except(kept)
                   where !pod.IsBeingRestored
                   where shards.Except(templates).Any(shard => shard.Shard == pod.Shard && shard.IsTemplateObserved)
                   select new DeleteCopiedPod(ObjectReference.Of(pod.Pod));
        return new RuleResult(
            [.. templates.Take(1).SelectMany(shard => RolloutSteps.ChangeTemplate(view, shard).Steps), .. pods],
            [],
            [.. kept.Select(Refuse)]);
    }

    static bool IsCopy(ClusterView view, V1PodSpec? pod) =>
        PodOrigin.Of(pod, view.Observation.Key) is { } origin
        && origin != new PodOrigin(view.Observation.ServersUid, IsFromHere: true);

    /// <summary>
    /// Whether deleting a pod that a Kubernetes backup tool restored could lose keys that are only in memory. A pod
    /// copied from another namespace has no slots, and so no keys.
    /// </summary>
    static bool MayHaveKeysInMemory(ClusterView view, PodObservation pod) =>
        pod.IsRunning
        && !(view.HasVolume(pod) && RedisConfig.IsAppendOnly(view.Spec))
        && PodOrigin.Of(pod.Pod.Spec, view.Observation.Key)!.IsFromHere;

    static Refusal Refuse(PodObservation pod) => new(
        "PodOfEarlierCluster",
        $"{pod.Name} was made for an earlier cluster of this name and cannot join this one. It is not replaced, as it "
        + "may have keys in its memory alone: see PodOfEarlierCluster in docs/conditions.md");
}

/// <summary>
/// Deletes a pod that a Kubernetes backup tool copied from another cluster, before its preStop hook can ask that
/// original cluster to fail over.
/// </summary>
public sealed record DeleteCopiedPod(ObjectReference Pod) : IObjectStep, IRepair
{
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
