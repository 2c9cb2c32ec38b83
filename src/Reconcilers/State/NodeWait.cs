namespace Slotwise.Reconcilers.State;

/// <summary>Autoscalers add a host only for a pod that fits on none. So such a pod counts as on its way.</summary>
public static class NodeWait
{
    /// <summary>Clouds usually take one to five minutes.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    /// <summary>Whether a new host may still come for the pod.</summary>
    public static bool Covers(V1Pod pod, DateTimeOffset now) =>
        LacksHost(pod) && now - pod.Metadata.CreationTimestamp < Patience;

    /// <summary>Whether the pod fits on no host that exists.</summary>
    public static bool LacksHost(V1Pod pod) =>
        pod.Metadata.DeletionTimestamp is null
        && new PodObservation(pod, Shard: 0, Ordinal: 0, Server: null, WhyNoAnswer: null) is var seen
        && seen.StartProblem is { Reason: "Unschedulable" }
        && !UsualStart.LacksClaim(seen);

    /// <summary>For how long the pod has had a host without running there; null otherwise.</summary>
    public static TimeSpan? PendingFor(V1Pod pod, DateTimeOffset now) =>
        pod.Status?.Phase == "Pending" ? now - EndOf(pod) : null;

    /// <summary>When the pod got its host, which has yet to pull its image then; null before.</summary>
    public static DateTimeOffset? EndOf(V1Pod pod) => pod.Status?.Conditions?
        .FirstOrDefault(condition => condition is { Type: "PodScheduled", Status: "True" })?.LastTransitionTime;
}
