namespace Slotwise.Reconcilers.State;

/// <summary>What a pass read of a cluster's follower.</summary>
public sealed record FollowerObservation
{
    /// <summary>False if the master of the report's slot did not answer.</summary>
    public bool IsReportRead { get; init; }

    /// <summary>Null if there is none of this run.</summary>
    public FollowReport? Report { get; init; }

    public V1Deployment? Deployment { get; init; }

    /// <summary>Null while they and the Deployment are not read, as without <c>spec.follow</c>.</summary>
    public IReadOnlyList<V1Pod>? Pods { get; init; }

    /// <summary>Why no pod runs, in the words of Kubernetes; null if nothing tells.</summary>
    public string? Trouble =>
        Pods?.Select(TroubleOf).OfType<string>().FirstOrDefault()
        ?? Deployment?.Status?.Conditions?.FirstOrDefault(one => one.Type == "ReplicaFailure")?.Message;

    public static string? TroubleOf(V1Pod pod) =>
        pod.Status?.ContainerStatuses?.FirstOrDefault(one => one.Name == JobObjects.Container) switch
        {
            { LastState.Terminated.Reason: "OOMKilled" } or { State.Terminated.Reason: "OOMKilled" } =>
                "it ran out of memory: raise spec.follow.resources.limits.memory",
            { State.Waiting.Message: { } message } => message,
            _ => pod.Status?.Conditions?.FirstOrDefault(one =>
                one is { Type: "PodScheduled", Status: "False" })?.Message,
        };
}
