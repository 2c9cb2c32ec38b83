using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Records since when a sidecar or readiness gate has kept a canary unready, for <see cref="CanaryFailure"/>.
/// Kubernetes does not record when the server's container became ready. The pod's age is no substitute, as a sidecar
/// may wait for a long sync of its server.
/// </summary>
public static class TimeUnreadyCanaries
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from shard in RollState.Of(view).Shards
           from pod in shard.Pods
           where !pod.IsTerminating
           let isBlocked = IsBlockedByTemplate(view, shard, pod)
           where isBlocked != PodNotes.UnreadySince.Read(pod.Pod).HasValue
           select Annotate(pod, isBlocked ? view.Observation.At : null),
    ]);

    /// <summary>Returns how long its new template has kept a pod unready; null if it does not.</summary>
    public static TimeSpan? DurationOf(ClusterView view, ShardRoll shard, PodObservation pod) =>
        IsBlockedByTemplate(view, shard, pod) ? view.Observation.At - PodNotes.UnreadySince.Read(pod.Pod) : null;

    /// <summary>A cause outside the template, such as a sidecar's backend, keeps the master unready too.</summary>
    static bool IsBlockedByTemplate(ClusterView view, ShardRoll shard, PodObservation pod) =>
        pod.ReadinessBlocker is not null
        && shard.IsCurrent(pod)
        && view.MasterOf(shard.Shard)?.Pod is { IsServerReady: true } master
        && !shard.IsCurrent(master);

    static AnnotatePod Annotate(PodObservation pod, DateTimeOffset? since)
    {
        var description = $"{(since is null ? "forget" : "record")} since when {pod.Name} is unready";
        var done = new StepOutcome(StepResult.Done, description);
        return new(ObjectReference.Of(pod.Pod), PodNotes.UnreadySince.To(since), description, done);
    }
}
