namespace Slotwise.Reconcilers.State;

/// <summary>For how long messages show a phase, before they name what may be wrong.</summary>
public static class UsualStart
{
    static readonly TimeSpan Length = TimeSpan.FromSeconds(30);

    /// <summary>An age that is unknown, or far below zero because of a wrong clock, hides no cause.</summary>
    public static bool Covers(TimeSpan? age) => age?.Duration() < Length;

    /// <summary>The scheduler turns a pod down while its volume is being provisioned.</summary>
    public static bool AwaitsVolume(PodObservation pod) =>
        pod.StartProblem?.Message.Contains("unbound immediate PersistentVolumeClaims", StringComparison.Ordinal)
        ?? false;

    /// <summary>Whether the scheduler misses a claim or its volume, for which no new host would help.</summary>
    public static bool LacksClaim(PodObservation pod) =>
        pod.StartProblem?.Message.Contains("PersistentVolumeClaim", StringComparison.OrdinalIgnoreCase) ?? false;

    /// <summary>Whether Kubernetes reports nothing against the pod, and none of its containers has ended.</summary>
    public static bool IsUneventful(V1Pod pod) =>
        new PodObservation(pod, Shard: 0, Ordinal: 0, Server: null, WhyNoAnswer: null)
            is { HasRestarted: false } seen
        && (seen.StartProblem is null || AwaitsVolume(seen))
        && (pod.Status?.ContainerStatuses ?? []).All(container => container.State?.Terminated is null);
}
