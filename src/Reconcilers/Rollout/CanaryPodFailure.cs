using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Decides when a rolling update's first replaced pod counts as failed, and describes that failure.</summary>
static class CanaryPodFailure
{
    /// <summary>
    /// How long a rolling update's first pod may fail to start before the update counts as failed. A registry may be
    /// down briefly, or a Secret may be applied late.
    /// </summary>
    static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(2);

    /// <summary>How long an updated pod may fail to start if its shard has no other pod, and so is down.</summary>
    static readonly TimeSpan TimeoutWithoutReplica = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a rolling update's first pod may take to start its containers while it reports no error. Image pulls
    /// and volume attachments can take minutes.
    /// </summary>
    static readonly TimeSpan CreationTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a rolling update's first pod may take to start its containers while it reports no error, if another pod
    /// of its shard is missing or terminating.
    /// </summary>
    static readonly TimeSpan UrgentCreationTimeout = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a rolling update's first pod may stay unscheduled if another pod of its shard is missing or
    /// terminating, as a terminating master waits for a replica.
    /// </summary>
    static readonly TimeSpan UrgentSchedulingTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The timeout for a running pod that stays unready. It equals a Deployment's progress deadline.</summary>
    static readonly TimeSpan ReadinessTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The restarts after which a rolling update's first pod has failed. Fewer may be transient.</summary>
    const int RestartThreshold = 3;

    /// <summary>
    /// Whether a rolling update's first replaced pod has failed. Timeouts are shorter if another pod of its shard is
    /// missing or terminating.
    /// </summary>
    public static bool HasFailed(ClusterView view, ShardRollout shard, PodObservation canary) => HasFailed(
        view, shard, canary, isUrgent: shard.LacksPods || shard.Pods.Any(pod => pod != canary && pod.IsTerminating));

    public static bool HasFailed(ClusterView view, ShardRollout shard, PodObservation pod, bool isUrgent)
    {
        var timeout = shard.Pods.Count == 1 ? TimeoutWithoutReplica : DefaultTimeout;

        // Time spent waiting for a node does not count against the image pull that follows.
        var age = view.Observation.At - (SchedulingWait.ScheduledAt(pod.Pod) ?? pod.Pod.Metadata.CreationTimestamp);
        var isInitializing = pod.Pod.Status?.InitContainerStatuses?.Any(one => one.State?.Running is not null) == true;
        return pod switch
        {
            { IsTerminating: true } => false,
            { StartProblem: null, NeverStarted: false } =>
                TrackUnreadyCanaries.DurationOf(view, shard, pod) is { } stuck
                && (stuck > ReadinessTimeout || (isUrgent && !MayTakeOver(pod))),
            { StartProblem: null } => !isInitializing
                && age > (isUrgent ? UrgentCreationTimeout : CreationTimeout),
            { NodeName.Length: 0 } when isUrgent => age > UrgentSchedulingTimeout,
            { NodeName.Length: 0 } => age > timeout && !SchedulingWait.IsWaitingForNode(pod.Pod, view.Observation.At),
            _ => isUrgent
                || (age > timeout && (pod.NeverStarted || pod.Restarts >= RestartThreshold || HasDeadSidecar(pod))),
        };
    }

    /// <summary>Whether the operator or the readiness probe finds a replica in sync, so it can be promoted.</summary>
    static bool MayTakeOver(PodObservation pod) => pod is { Server.IsInSync: true } or { Container.Ready: true };

    static bool HasDeadSidecar(PodObservation pod) => (pod.Pod.Status?.ContainerStatuses ?? []).Any(container =>
        container is { State.Waiting: not null, RestartCount: >= RestartThreshold }
            or { State.Waiting: not null, LastState: null or { Terminated: null } });

    public static string ReasonOf(PodObservation canary) =>
        canary.StartProblem?.Reason ?? (canary.NeverStarted ? "ContainerCreating" : "ContainersNotReady");

    public static string Describe(ShardRollout shard, PodObservation canary) =>
        $"{canary.Name} was replaced ({shard.Reason}) and " + canary switch
        {
            { RanOutOfMemory: true } => $"{OomKill.Message}: {OomKill.Remedy}",
            { StartProblem: { } problem } => $"did not start: {problem.Message}",
            { NeverStarted: true } => "did not start: its containers were never created",
            _ => $"stayed unready: {ExplainUnready(canary)}",
        };

    static string ExplainUnready(PodObservation canary) => canary switch
    {
        { ReadinessBlocker: { } blocker } => $"its server is ready, but {blocker} is not",
        { Server: null } => $"its server does not answer ({canary.WhyNoAnswer})",
        { Server.IsInSync: false } => "its server does not sync with its master",
        _ => "its server is in sync, but fails the readiness probe",
    };
}
