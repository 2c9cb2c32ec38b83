using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Makes kubelets promptly update a mounted Secret in the pods of a follower or an archiver.</summary>
public static class WorkerSecretSync
{
    /// <summary>
    /// The delay before a pod is annotated a second time to refresh its mounted Secret, as the kubelet may not have
    /// seen the new Secret the first time.
    /// </summary>
    static readonly TimeSpan SecondRefreshDelay = TimeSpan.FromSeconds(2);

    /// <summary>Returns the requeue interval if a pod awaits a second refresh of its mounted Secret, or null.</summary>
    public static TimeSpan? FindInterval(ClusterView view)
    {
        IEnumerable<V1Pod> pods = [.. view.Observation.Follower.Pods ?? [], .. view.Observation.Archiver?.Pods ?? []];
        var requests = from pod in pods
                       where pod is { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
                       select FileSyncRequest.Files.Read(pod);
        return requests.Any(request => request?.At is not null) ? SecondRefreshDelay : null;
    }

    /// <summary>
    /// Whether a running pod may lack this Secret version, as its kubelet has not yet been prompted twice to refresh
    /// it.
    /// </summary>
    public static bool MayBeStale(V1Pod pod, V1Secret secret) =>
        pod is { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
        && FileSyncRequest.Files.Read(pod) != new FileSyncRequest(secret.Metadata.ResourceVersion ?? "");

    /// <summary>
    /// Annotates the pod, so that its kubelet updates the mounted Secret now instead of within a minute.
    /// </summary>
    public static IStep[] RequestRefresh(V1Pod pod, V1Secret secret, DateTimeOffset now)
    {
        var version = secret.Metadata.ResourceVersion ?? "";
        var what = $"refresh the files of {pod.Metadata.Name}";
        var previous = FileSyncRequest.Files.Read(pod);
        var request = previous?.Stamp != version ? new FileSyncRequest(version, now)
            : (now - previous.At)?.Duration() >= SecondRefreshDelay ? new FileSyncRequest(version)
            : null;
        return request is null || pod is not { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
            ? []
            : [new AnnotatePod(
                ObjectReference.Of(pod), FileSyncRequest.Files.To(request), what, new(StepResult.Done, what))];
    }
}
