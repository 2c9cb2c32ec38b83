using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Returns a shard whose canary has failed to the last working pod template, and then replaces the canary. Otherwise
/// the shard would lack a replica, and its next deleted pod would fail in the same way.
/// </summary>
public static class RollBackUpdate
{
    static readonly string HowToRetry =
        $"To try the same update again, change the annotation {RedisClusterAnnotations.Restart}";

    public static RuleResult Plan(ClusterView view) =>
        view.Spec.Update.Paused || !view.Observation.WasFormed || InvalidSpec.Of(view).Count > 0
            ? RuleResult.Nothing
            : RuleResult.Join(
                from shard in RolloutState.Of(view).Shards
                where !SavedStatefulSet.AwaitsAnnotations(view, shard.Shard)
                select Plan(view, shard));

    static RuleResult Plan(ClusterView view, ShardRollout shard)
    {
        if (FailedUpdate.Annotation.IsOn(shard.Set) && IsObsolete(view, shard))
        {
            return Forget(shard, "the failed update", FailedUpdate.Annotation.Removal);
        }

        // Forget the rollback target once the new template has worked, so that a later pod failure is not rolled back.
        var hasWorkingTemplate = ShardAnnotations.WorkingTemplate.IsOn(shard.Set);
        if (hasWorkingTemplate && shard.IsTemplateCurrent && RolloutState.Of(view).FindWitnesses(shard).Any())
        {
            var (stamp, memory) = (ShardAnnotations.WorkingTemplate, ShardAnnotations.WorkingMemory);
            return Forget(shard, "the former pod template", stamp.Removal, memory.Removal);
        }

        if (shard.LiveStamp != shard.Stamp)
        {
            var isRolledBack = FailedUpdate.Annotation.IsOn(shard.Set) && FailedUpdate.Of(view) is not null;
            return isRolledBack ? ReplaceCanaries(view, shard) : RuleResult.Nothing;
        }

        return (shard.NeedsUpdate || hasWorkingTemplate)
            && (FailedUpdate.Of(view) ?? FindFailure(view, shard)) is { } failure
            && (FindRunningTemplate(view, shard) ?? FindRecordedTemplate(shard)) is { } working
                ? RuleResult.Of(
                    [new RestoreTemplate(RolloutSteps.BuildSet(view, shard), shard.Set.Metadata, working, failure)])
                : RuleResult.Nothing;
    }

    static RuleResult Forget(ShardRollout shard, string what, params AnnotationChange[] removals) => RuleResult.Of(
        [new ChangeStatefulSet(ObjectReference.Of(shard.Set), removals, $"forget {what} of shard {shard.Shard}")]);

    /// <summary>Whether a server of the desired template responds, in a pod that neither fails nor is stuck.</summary>
    static bool Works(ClusterView view, ShardRollout shard) => RolloutState.Of(view).FindWitnesses(shard)
        .Any(member => member.Pod.StartProblem is null && !TrackUnreadyCanaries.IsStuck(view, member.Pod));

    /// <summary>False for a pod that was resized in place and still starts: a rollback leaves it running.</summary>
    static bool MayBeCanary(PodObservation pod) => !ResizeAnnotation.IsOn(pod) || pod.StartProblem is not null;

    static bool IsObsolete(ClusterView view, ShardRollout shard) =>
        FailedUpdate.Annotation.Read(shard.Set) is not { } failure
        || failure.Stamp != shard.Stamp
        || HasRetrySucceeded(view, shard)
        || (failure.At is { } at && (MayBeCorrected(view, failure) || HasRollbackFailed(view, shard, at)));

    static bool HasRetrySucceeded(ClusterView view, ShardRollout shard) =>
        FailedUpdate.Of(view) is null && !shard.NeedsUpdate
        && RolloutState.Of(view).FindWitnesses(shard).Any(member => ServerHealth.IsFullyReady(view, member));

    /// <summary>
    /// Whether the spec has changed since the update failed. Any change counts, as the fix may lie outside the pod
    /// template (law 14).
    /// </summary>
    static bool MayBeCorrected(ClusterView view, FailedUpdate failure) =>
        failure.Generation < view.Observation.Cluster.Metadata.Generation;

    /// <summary>
    /// Whether a pod recreated from the old template after a failed update was rolled back has failed too, as when the
    /// old image is no longer available.
    /// </summary>
    static bool HasRollbackFailed(ClusterView view, ShardRollout shard, DateTimeOffset since) => shard.Pods.Any(pod =>
        !shard.IsCurrent(pod)
        && pod.Pod.Metadata.CreationTimestamp >= since
        && CanaryPodFailure.HasFailed(view, shard, pod, isUrgent: false));

    static FailedUpdate? FindFailure(ClusterView view, ShardRollout shard)
    {
        var (now, generation) = (view.Observation.At, view.Observation.Cluster.Metadata.Generation ?? 0);
        var attempts = FailedUpdate.AllOf(view).Sum(earlier => earlier.Attempts) + 1;
        if (RefuseImage.Refuse(view) is { } refusal)
        {
            var cause = refusal with { Message = $"{refusal.Message}. The update is rolled back. {HowToRetry}" };
            return new(shard.Stamp!, generation, attempts, At: null, cause);
        }

        if (Works(view, shard) || FindFailedCanary(view, shard) is not { } canary)
        {
            return null;
        }

        var retryAt = Codecs.RoundedTime.Format(now + FailedUpdate.DelayAfter(attempts));
        var message = $"{CanaryPodFailure.Describe(shard, canary)}. The update is rolled back"
            + (FailedUpdate.IsRetriedAutomatically(view) ? $", and is retried at {retryAt}" : $". {HowToRetry}")
            + ". Correct the spec, or revert the change";
        return new(shard.Stamp!, generation, attempts, now, new(CanaryPodFailure.ReasonOf(canary), message));
    }

    /// <summary>
    /// Returns a pod that failed with the new template and is safe to roll back, or null. It skips a pod that is due
    /// for a new volume. It also skips one that has run, unless its master still has the old template: the pod may have
    /// rewritten the only copy of the data in a format that the old version cannot read.
    /// </summary>
    static PodObservation? FindFailedCanary(ClusterView view, ShardRollout shard) => (
        from pod in shard.Pods
        where shard.IsCurrent(pod) && MayBeCanary(pod) && shard.VolumeReplacementOf(pod) is null
            && !RollBackStorage.IsCanary(view, shard, pod)
        let mayHaveWritten = pod.IsRunning || shard.HasServed(pod)
        where !mayHaveWritten || (view.MasterOf(shard.Shard) is { } master && shard.PredatesUpdate(master.Pod))
        where CanaryPodFailure.HasFailed(view, shard, pod)
        select pod).FirstOrDefault();

    /// <summary>
    /// Returns a pod template to roll back to: the old one that a master still runs, preferably this shard's master;
    /// null if there is none. A template without a volume is unusable once the StatefulSet has a claim template.
    /// </summary>
    static V1PodTemplateSpec? FindRunningTemplate(ClusterView view, ShardRollout shard) => (
        from master in view.Masters
        where !master.Server.Slots.IsEmpty
        orderby master.Shard == shard.Shard descending, PodTemplates.StampOf(master.Pod.Pod.Metadata) == shard.Stamp
        select master.Pod).FirstOrDefault() is { } pod
        && PodTemplates.StampOf(pod.Pod.Metadata) is { } stamp && stamp != shard.Stamp
        && pod.LacksVolume == (VolumeClaims.TemplateOf(shard.Set) is null)
            ? new() { Metadata = pod.Pod.Metadata, Spec = pod.Pod.Spec }
            : null;

    /// <summary>
    /// Returns a placeholder template that carries the recorded hash of the last working one; null if none is
    /// recorded. It is needed when the failed pod replaced the last pod that had that template.
    /// </summary>
    static V1PodTemplateSpec? FindRecordedTemplate(ShardRollout shard) =>
        ShardAnnotations.WorkingTemplate.Read(shard.Set) is { } stamp && stamp != shard.Stamp
            ? shard.Set.Spec!.Template with
            {
                Metadata = shard.SharedTemplate.Metadata!.With(PodAnnotations.TemplateStamp.To(stamp)),
            }
            : null;

    static RuleResult ReplaceCanaries(ClusterView view, ShardRollout shard) => RuleResult.Join(
        from pod in shard.Pods
        where PodTemplates.StampOf(pod.Pod.Metadata) == shard.Stamp && MayBeCanary(pod)
        where pod is { IsTerminating: false, IsBeingRestored: false }
        select ReplacementGate.Decide(view, new(shard, pod, ReplacementClass.Broken, RestoreTemplate.Reason)
        {
            Successors = FindSuccessors(view, shard),
        }));

    /// <summary>
    /// Returns the servers that may take over if the failed pod is the master. Only a server of the same version can,
    /// and can then be replicated by the rolled-back pod.
    /// </summary>
    static List<Member> FindSuccessors(ClusterView view, ShardRollout shard) =>
    [
        .. from member in view.MembersOf(shard.Shard)
           where member.Pod.IsReady
               && view.MasterOf(shard.Shard) is { } master
               && RequestedHandovers.FindObjection(master, member) is null
           select member,
    ];
}
