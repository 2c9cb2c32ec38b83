namespace Slotwise.Reconcilers.State;

/// <summary>The state of a cluster's archiver, as one reconcile observed it.</summary>
public sealed record ArchiverObservation(V1Deployment? Deployment, IReadOnlyList<V1Pod> Pods)
{
    /// <summary>The PVC that holds the backup store; null if there is none.</summary>
    public V1PersistentVolumeClaim? Claim { get; init; }

    /// <summary>The latest query result; null if no pod runs, or until the first query has completed.</summary>
    public ArchiverReply? Reply { get; init; }

    /// <summary>
    /// Whether the backup store's PVC is ReadWriteOncePod, so that no backup Job could mount it while the archiver pod
    /// does.
    /// </summary>
    public bool IsReadWriteOncePod => Claim?.Spec?.AccessModes is ["ReadWriteOncePod"];

    /// <summary>The pod to query: the newest running one, as only it uses the spec's current store.</summary>
    public V1Pod? ReportingPod => Pods
        .Where(pod => pod.Status?.PodIP is not null && ContainerOf(pod)?.State?.Running is not null)
        .MaxBy(pod => (pod.Metadata.DeletionTimestamp is null, pod.Metadata.CreationTimestamp));

    /// <summary>Why an archiver pod is not running; null if Kubernetes reports no cause.</summary>
    public string? Problem =>
        Pods.Where(pod => pod is { Metadata.DeletionTimestamp: null, Status.Phase: not "Failed" })
            .Select(ProblemOf)
            .FirstOrDefault(problem => problem is not null)
        ?? Deployment?.Status?.Conditions?.FirstOrDefault(one => one.Type == "ReplicaFailure")?.Message;

    static string? ProblemOf(V1Pod pod)
    {
        var container = ContainerOf(pod);
        return (container?.State?.Terminated ?? container?.LastState?.Terminated) switch
        {
            _ when container?.State?.Running is not null => null,
            { Reason: "OOMKilled" } => "it ran out of memory: raise spec.backup.job.resources.limits.memory",
            { Message: { } log } when log.Contains($"'{ArchiverObjects.Command}'", StringComparison.Ordinal) =>
                "its image is too old for spec.backup.continuous: remove spec.backup.job.image, or name a newer one",
            { } exit => $"it terminated with exit code {exit.ExitCode} {exit.Message?.Trim().Split('\n')[^1]}".Trim(),
            null => FollowerObservation.ProblemOf(pod),
        };
    }

    static V1ContainerStatus? ContainerOf(V1Pod pod) =>
        pod.Status?.ContainerStatuses?.FirstOrDefault(one => one.Name == JobObjects.Container);
}

/// <summary>
/// The status that the archiver, which copies all writes to the backup store, returned when polled. The report is null
/// if no valid one was received.
/// </summary>
public sealed record ArchiverReply(ArchiveReport? Report)
{
    /// <summary>The age of the newest archived second of writes, by the archiver's clock.</summary>
    public TimeSpan? Lag => Report?.At - Report?.History.ArchivedUntil;
}
