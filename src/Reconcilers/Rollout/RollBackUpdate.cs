using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Returns a shard whose canary has failed to the last working pod template, and then replaces the canary. Otherwise
/// the shard would lack a replica, and its next deleted pod would fail in the same way.
/// </summary>
public static class RollBackUpdate
{
    /// <summary>A registry may be down for a moment, and a Secret may be applied after the cluster.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>For a pod that reports no problem. A pull or the attachment of a volume can take minutes.</summary>
    static readonly TimeSpan PatienceWithCreation = TimeSpan.FromMinutes(10);

    /// <summary>The same while the shard loses another pod.</summary>
    static readonly TimeSpan UrgentPatienceWithCreation = TimeSpan.FromMinutes(1);

    /// <summary>A server that has run may have crashed for a reason that passes.</summary>
    const int ManyRestarts = 3;

    public static RuleResult Plan(ClusterView view) =>
        view.Spec.Update.Paused || !view.Observation.WasFormed || InvalidSpec.Of(view).Count > 0
            ? RuleResult.Nothing
            : RuleResult.Of([.. RollState.Of(view).Shards.SelectMany(shard => Plan(view, shard))]);

    static IEnumerable<IStep> Plan(ClusterView view, ShardRoll shard)
    {
        if (FailedUpdate.Annotation.IsOn(shard.Set) && IsObsolete(view, shard))
        {
            var purpose = $"forget the failed update of shard {shard.Shard}";
            return [new ChangeStatefulSet(ObjectReference.Of(shard.Set), [FailedUpdate.Annotation.Removal], purpose)];
        }

        if (shard.LiveStamp != shard.Stamp)
        {
            var isRolledBack = FailedUpdate.Annotation.IsOn(shard.Set) && FailedUpdate.Of(view) is not null;
            return isRolledBack && shard.IsTemplateObserved ? ReplaceCanaries(view, shard) : [];
        }

        return shard.IsDue
            && (FailedUpdate.Of(view) ?? FindFailure(view, shard)) is { } failure
            && FindWorkingPod(view, shard) is { } working
                ? [new RestoreTemplate(RollSteps.BuildSet(view, shard), shard.Set.Metadata, working.Pod, failure)]
                : [];
    }

    static bool IsObsolete(ClusterView view, ShardRoll shard) =>
        FailedUpdate.Annotation.Read(shard.Set) is not { } failure
        || failure.Stamp != shard.Stamp
        || HasRetrySucceeded(view, shard)
        || (failure.At is { } at && (MayBeCorrected(view, failure) || HasRollbackFailed(view, shard, at)));

    static bool HasRetrySucceeded(ClusterView view, ShardRoll shard) =>
        FailedUpdate.Of(view) is null && !shard.IsDue && RollState.Of(view).IsProven(shard.Stamp);

    /// <summary>The cause may lie outside the pod template, such as in the class of the volume (law 14).</summary>
    static bool MayBeCorrected(ClusterView view, FailedUpdate failure) =>
        failure.Generation < view.Observation.Cluster.Metadata.Generation;

    /// <summary>The former template may start no pod either, as when its image was removed.</summary>
    static bool HasRollbackFailed(ClusterView view, ShardRoll shard, DateTimeOffset since) => shard.Pods.Any(pod =>
        !shard.IsCurrent(pod) && pod.Pod.Metadata.CreationTimestamp >= since && HasFailed(view, pod, isUrgent: false));

    static FailedUpdate? FindFailure(ClusterView view, ShardRoll shard)
    {
        var (now, generation) = (view.Observation.At, view.Observation.Cluster.Metadata.Generation ?? 0);
        var attempts = FailedUpdate.AllOf(view).Sum(earlier => earlier.Attempts) + 1;
        if (RefuseImage.Refuse(view) is { } refusal)
        {
            var retry = $"To try the same image again, change the annotation {RedisClusterAnnotations.Restart}";
            var cause = refusal with { Message = $"{refusal.Message}. The update is rolled back. {retry}" };
            return new(shard.Stamp!, generation, attempts, At: null, cause);
        }

        if (RollState.Of(view).HasStarted(shard.Stamp) || FindFailedCanary(view, shard) is not { } canary)
        {
            return null;
        }

        var problem = canary.RanOutOfMemory
            ? $"{MemoryKill.Words}: {MemoryKill.Remedy}"
            : $"did not start: {canary.StartProblem?.Message ?? "its containers were never created"}";
        var message = $"{canary.Name} was replaced ({shard.Reason}) and {problem}. The update is rolled back, and is "
            + $"retried at {Codecs.RoundedTime.Format(now + FailedUpdate.DelayAfter(attempts))}. "
            + "Correct the spec, or revert the change";
        var reason = canary.StartProblem?.Reason ?? "ContainerCreating";
        return new(shard.Stamp!, generation, attempts, now, new(reason, message));
    }

    /// <summary>
    /// A master that is being deleted waits for a replica only for its grace period. A canary that has run without a
    /// master beside it may have rewritten the shard's only files in a newer format, so it keeps its image. One that is
    /// about to get another volume may start with that.
    /// </summary>
    static PodObservation? FindFailedCanary(ClusterView view, ShardRoll shard) => (
        from pod in shard.Pods
        where shard.IsCurrent(pod) && shard.RenewalOf(pod) is null
        where pod.NeverStarted || view.MasterOf(shard.Shard) is not null
        let isUrgent = shard.LacksPods || shard.Pods.Any(other => other != pod && other.IsTerminating)
        where HasFailed(view, pod, isUrgent)
        select pod).FirstOrDefault();

    static bool HasFailed(ClusterView view, PodObservation pod, bool isUrgent)
    {
        // The wait for a node does not count against the pull that follows it.
        var age = view.Observation.At - (NodeWait.EndOf(pod.Pod) ?? pod.Pod.Metadata.CreationTimestamp);
        var isInitializing = pod.Pod.Status?.InitContainerStatuses?.Any(one => one.State?.Running is not null) == true;
        return pod switch
        {
            { IsTerminating: true } => false,
            { StartProblem: null } => pod is { NeverStarted: true, Host.Length: > 0 } && !isInitializing
                && age > (isUrgent ? UrgentPatienceWithCreation : PatienceWithCreation),
            { Host.Length: 0 } => age > Patience && (isUrgent || !NodeWait.Covers(pod.Pod, view.Observation.At)),
            _ => isUrgent || (age > Patience && (pod.NeverStarted || pod.Restarts >= ManyRestarts)),
        };
    }

    /// <summary>
    /// A master with another template, preferably that of the shard itself. A template without a volume does not fit
    /// a StatefulSet that has got claims.
    /// </summary>
    static PodObservation? FindWorkingPod(ClusterView view, ShardRoll shard) => (
        from master in view.Masters
        where !master.Server.Slots.IsEmpty
        orderby master.Shard == shard.Shard descending, shard.Stamps.Of(master.Pod.Pod.Metadata) == shard.Stamp
        select master.Pod).FirstOrDefault() is { } pod
        && shard.Stamps.Of(pod.Pod.Metadata) is { } stamp && stamp != shard.Stamp
        && pod.LacksVolume == (VolumeClaims.TemplateOf(shard.Set) is null)
            ? pod
            : null;

    static IEnumerable<IStep> ReplaceCanaries(ClusterView view, ShardRoll shard) =>
        from pod in shard.Pods
        where shard.Stamps.Of(pod.Pod.Metadata) == shard.Stamp
        where pod is { IsTerminating: false, IsBeingRestored: false }
        where view.MasterOf(shard.Shard) is { } master
            ? master.Pod != pod
            : !pod.IsRunning && ReplaceStuckPods.HasNothingToLose(view, shard, pod)
        select RollSteps.Replace(view, shard, pod) with { Reason = RestoreTemplate.Reason };
}
