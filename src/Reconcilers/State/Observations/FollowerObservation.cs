namespace Slotwise.Reconcilers.State;

/// <summary>The state of the follower, the pod that copies a standby's source, as one reconcile saw it.</summary>
public sealed record FollowerObservation
{
    /// <summary>Whether the master of the key in which the follower pod publishes its status answered.</summary>
    public bool IsReportRead { get; init; }

    /// <summary>The follower pod's published status; null if none since the cluster became a standby.</summary>
    public FollowReport? Report { get; init; }

    public V1Deployment? Deployment { get; init; }

    /// <summary>
    /// The pods of the follower, which copies another Redis into this cluster; null until they and their Deployment are
    /// cached, or without <c>spec.follow</c>.
    /// </summary>
    public IReadOnlyList<V1Pod>? Pods { get; init; }

    /// <summary>Why no follower pod is running, according to Kubernetes; null if it reports no cause.</summary>
    public string? Problem =>
        Pods?.Select(ProblemOf).OfType<string>().FirstOrDefault()
        ?? Deployment?.Status?.Conditions?.FirstOrDefault(one => one.Type == "ReplicaFailure")?.Message;

    public static string? ProblemOf(V1Pod pod) =>
        pod.Status?.ContainerStatuses?.FirstOrDefault(one => one.Name == JobObjects.Container) switch
        {
            { LastState.Terminated.Reason: "OOMKilled" } or { State.Terminated.Reason: "OOMKilled" } =>
                pod.Metadata.Labels?.ContainsKey(RedisClusterLabels.Job) == true
                    ? "it ran out of memory: raise spec.backup.job.resources.limits.memory"
                    : "it ran out of memory: raise spec.follow.resources.limits.memory",
            { State.Waiting.Message: { } message } => message,
            _ => pod.Status?.Conditions?.FirstOrDefault(one =>
                one is { Type: "PodScheduled", Status: "False" })?.Message,
        };
}
