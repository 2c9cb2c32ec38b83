namespace Slotwise.Reconcilers.State;

/// <summary>What a pass read of a cluster's archiver.</summary>
public sealed record ArchiverObservation(V1Deployment? Deployment, IReadOnlyList<V1Pod> Pods)
{
    /// <summary>The PVC that is the store, if it exists.</summary>
    public V1PersistentVolumeClaim? Claim { get; init; }

    /// <summary>Null if no pod runs, or until the first question has ended.</summary>
    public ArchiverAnswer? Answer { get; init; }

    /// <summary>No backup or restore could mount the store beside an archiver.</summary>
    public bool IsStoreForOnePod => Claim?.Spec?.AccessModes is ["ReadWriteOncePod"];

    /// <summary>The pod to ask: the newest that runs, as only that one has the store of the spec.</summary>
    public V1Pod? Speaker => Pods
        .Where(pod => pod.Status?.PodIP is not null && ContainerOf(pod)?.State?.Running is not null)
        .MaxBy(pod => (pod.Metadata.DeletionTimestamp is null, pod.Metadata.CreationTimestamp));

    /// <summary>Why a pod does not run; null if nothing tells.</summary>
    public string? Trouble =>
        Pods.Where(pod => pod is { Metadata.DeletionTimestamp: null, Status.Phase: not "Failed" })
            .Select(TroubleOf)
            .FirstOrDefault(trouble => trouble is not null)
        ?? Deployment?.Status?.Conditions?.FirstOrDefault(one => one.Type == "ReplicaFailure")?.Message;

    static string? TroubleOf(V1Pod pod)
    {
        var container = ContainerOf(pod);
        return (container?.State?.Terminated ?? container?.LastState?.Terminated) switch
        {
            _ when container?.State?.Running is not null => null,
            { Reason: "OOMKilled" } => "it ran out of memory: raise spec.backup.job.resources.limits.memory",
            { Message: { } log } when log.Contains($"'{ArchiverObjects.Command}'", StringComparison.Ordinal) =>
                "its image is too old for spec.backup.continuous: remove spec.backup.job.image, or name a newer one",
            { } end => $"it ended with exit code {end.ExitCode} {end.Message?.Trim().Split('\n')[^1]}".Trim(),
            null => FollowerObservation.TroubleOf(pod),
        };
    }

    static V1ContainerStatus? ContainerOf(V1Pod pod) =>
        pod.Status?.ContainerStatuses?.FirstOrDefault(one => one.Name == JobObjects.Container);
}

/// <summary>How a question to an archiver has ended.</summary>
/// <param name="Report">Null if it gave none.</param>
public sealed record ArchiverAnswer(ArchiveReport? Report)
{
    /// <summary>The age of the newest second in the store, by the archiver's clock.</summary>
    public TimeSpan? Lag => Report?.At - Report?.History.ArchivedUntil;
}
