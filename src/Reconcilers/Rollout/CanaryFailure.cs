using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Decides when the first pod of a change counts as failed, and describes that failure.</summary>
static class CanaryFailure
{
    /// <summary>A registry may be down for a moment, and a Secret may be applied after the cluster.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>The same for a shard that is down meanwhile.</summary>
    static readonly TimeSpan PatienceWithoutReplica = TimeSpan.FromSeconds(30);

    /// <summary>For a pod that reports no problem. A pull or the attachment of a volume can take minutes.</summary>
    static readonly TimeSpan PatienceWithCreation = TimeSpan.FromMinutes(10);

    /// <summary>The same while the shard needs the pod urgently.</summary>
    static readonly TimeSpan UrgentPatienceWithCreation = TimeSpan.FromMinutes(1);

    /// <summary>For a pod without a node, while the shard's master waits for a replica in its grace period.</summary>
    static readonly TimeSpan UrgentPatienceWithNode = TimeSpan.FromSeconds(20);

    /// <summary>A server that has run may have crashed for a reason that passes.</summary>
    const int ManyRestarts = 3;

    /// <summary>The wait is shorter if the shard loses another pod.</summary>
    public static bool HasFailed(ClusterView view, ShardRoll shard, PodObservation canary) => HasFailed(
        view, shard, canary, isUrgent: shard.LacksPods || shard.Pods.Any(pod => pod != canary && pod.IsTerminating));

    public static bool HasFailed(ClusterView view, ShardRoll shard, PodObservation pod, bool isUrgent)
    {
        var patience = shard.Pods.Count == 1 ? PatienceWithoutReplica : Patience;

        // The wait for a node does not count against the pull that follows it.
        var age = view.Observation.At - (NodeWait.EndOf(pod.Pod) ?? pod.Pod.Metadata.CreationTimestamp);
        var isInitializing = pod.Pod.Status?.InitContainerStatuses?.Any(one => one.State?.Running is not null) == true;
        return pod switch
        {
            { IsTerminating: true } => false,
            { StartProblem: null } => pod.NeverStarted && !isInitializing
                && age > (isUrgent ? UrgentPatienceWithCreation : PatienceWithCreation),
            { Host.Length: 0 } when isUrgent => age > UrgentPatienceWithNode,
            { Host.Length: 0 } => age > patience && !NodeWait.Covers(pod.Pod, view.Observation.At),
            _ => isUrgent
                || (age > patience && (pod.NeverStarted || pod.Restarts >= ManyRestarts || HasDeadSidecar(pod))),
        };
    }

    static bool HasDeadSidecar(PodObservation pod) => (pod.Pod.Status?.ContainerStatuses ?? []).Any(container =>
        container is { State.Waiting: not null, RestartCount: >= ManyRestarts }
            or { State.Waiting: not null, LastState: null or { Terminated: null } });

    public static string ReasonOf(PodObservation canary) => canary.StartProblem?.Reason ?? "ContainerCreating";

    public static string Describe(ShardRoll shard, PodObservation canary) =>
        $"{canary.Name} was replaced ({shard.Reason}) and " + (canary.RanOutOfMemory
            ? $"{MemoryKill.Words}: {MemoryKill.Remedy}"
            : $"did not start: {canary.StartProblem?.Message ?? "its containers were never created"}");
}
