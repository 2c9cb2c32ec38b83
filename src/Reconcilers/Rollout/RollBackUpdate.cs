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

    /// <summary>Each retry costs the shard a replica and a full copy, so the delay grows.</summary>
    static readonly TimeSpan FirstRetry = TimeSpan.FromMinutes(5);

    static readonly TimeSpan LongestRetry = TimeSpan.FromDays(1);

    const int Backoff = 4;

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

    /// <summary>Whether the spec has changed since, or a retry has succeeded.</summary>
    static bool IsObsolete(ClusterView view, ShardRoll shard) =>
        FailedUpdate.Annotation.Read(shard.Set)?.Stamp != shard.Stamp
        || (FailedUpdate.Of(view) is null && !shard.IsDue && RollState.Of(view).IsProven(shard.Stamp));

    static FailedUpdate? FindFailure(ClusterView view, ShardRoll shard)
    {
        var attempts = FailedUpdate.AllOf(view).Sum(earlier => earlier.Attempts) + 1;
        if (RefuseImage.Refuse(view) is { } refusal)
        {
            return new(shard.Stamp!, attempts, RetryAt: null, refusal);
        }

        if (RollState.Of(view).HasStarted(shard.Stamp)
            || shard.Pods.FirstOrDefault(pod => shard.IsCurrent(pod) && HasFailed(view, shard, pod)) is not { } canary)
        {
            return null;
        }

        var delay = Math.Min(FirstRetry.TotalSeconds * Math.Pow(Backoff, attempts - 1), LongestRetry.TotalSeconds);
        var retryAt = view.Observation.At.AddSeconds(delay);
        var problem = canary.RanOutOfMemory
            ? $"{MemoryKill.Words}: {MemoryKill.Remedy}"
            : $"did not start: {canary.StartProblem?.Message ?? "its containers were never created"}";
        var message = $"{canary.Name} was replaced ({shard.Reason}) and {problem}. The update is rolled back, and is "
            + $"retried at {Codecs.RoundedTime.Format(retryAt)}. Correct the spec, or revert the change";
        return new(shard.Stamp!, attempts, retryAt, new(canary.StartProblem?.Reason ?? "ContainerCreating", message));
    }

    /// <summary>A master that is being deleted waits for a replica only for its grace period.</summary>
    static bool HasFailed(ClusterView view, ShardRoll shard, PodObservation canary)
    {
        var age = view.Observation.At - canary.Pod.Metadata.CreationTimestamp;
        var isUrgent = shard.LacksPods || shard.Pods.Any(other => other != canary && other.IsTerminating);
        return canary switch
        {
            { IsTerminating: true } => false,
            { StartProblem: null } => canary is { NeverStarted: true, Host.Length: > 0 }
                && age > (isUrgent ? UrgentPatienceWithCreation : PatienceWithCreation),
            { Host.Length: 0 } => age > Patience && (isUrgent || !NodeWait.Covers(canary.Pod, view.Observation.At)),
            _ => isUrgent || age > Patience,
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
