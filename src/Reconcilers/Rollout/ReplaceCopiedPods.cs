using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Replaces restored pods that can never join this cluster: they were made in another namespace, or for another uid
/// than its servers have. Their volumes stay, and the next pods forget the addresses on them (start.sh).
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
        var shards = RollState.Of(view).Shards;

        // One template in a pass: the step gives up when another StatefulSet has changed.
        var templates = shards.Where(shard => IsCopy(view, shard.Set.Spec!.Template.Spec)).ToList();
        var pods = from pod in copies.Except(kept)
                   where !pod.IsBeingRestored
                   where shards.Except(templates).Any(shard => shard.Shard == pod.Shard && shard.IsTemplateObserved)
                   select new EndCopiedPod(ObjectReference.Of(pod.Pod));
        return new RuleResult(
            [.. templates.Take(1).SelectMany(shard => RollSteps.ChangeTemplate(view, shard).Steps), .. pods],
            [],
            [.. kept.Select(Refuse)]);
    }

    static bool IsCopy(ClusterView view, V1PodSpec? pod) =>
        PodOrigin.Of(pod, view.Observation.Key) is { } origin
        && origin != new PodOrigin(view.Observation.ServersUid, IsFromHere: true);

    /// <summary>A copy from another namespace was started empty, and no operator has given it slots.</summary>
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
/// Deletes a pod without time for its hook, which would ask the servers of the original to take over.
/// </summary>
public sealed record EndCopiedPod(ObjectReference Pod) : IObjectStep, IRepair
{
    /// <summary>After the ConfigMap, which has the original's bus port.</summary>
    public int Stage => Stages.Last;

    public StepLabel Label => new("delete-copied-pod", Pod.Name);

    public string Description => $"replace {Pod}, which was made for another cluster";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        // With no time at all, Kubernetes would not wait for the end of the server.
        var options = new DeleteOptions { PreconditionUid = Pod.Uid, GracePeriodSeconds = 1 };
        await api.DeleteAsync<V1Pod>(Pod.Namespace, Pod.Name, options, cancellationToken);
        return StepOutcome.Done("Deleted", $"deleted pod {Pod}, which was made for another cluster; its volume stays");
    }
}
