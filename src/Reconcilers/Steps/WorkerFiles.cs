using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Makes kubelets promptly update a mounted Secret in the pods of a follower or an archiver.</summary>
public static class WorkerFiles
{
    /// <summary>The delay before a second refresh, as the first may precede the kubelet's Secret update.</summary>
    static readonly TimeSpan TellsAgainAfter = TimeSpan.FromSeconds(2);

    /// <summary>Returns the requeue interval if a pod's second refresh is pending; otherwise null.</summary>
    public static TimeSpan? FindInterval(ClusterView view)
    {
        IEnumerable<V1Pod> pods = [.. view.Observation.Follower.Pods ?? [], .. view.Observation.Archiver?.Pods ?? []];
        var requests = from pod in pods
                    where pod is { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
                    select FileRequest.Files.Read(pod);
        return requests.Any(request => request?.At is not null) ? TellsAgainAfter : null;
    }

    /// <summary>Whether a running pod may lack this Secret version, as it has not had both refreshes yet.</summary>
    public static bool MayLack(V1Pod pod, V1Secret secret) =>
        pod is { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
        && FileRequest.Files.Read(pod) != new FileRequest(secret.Metadata.ResourceVersion ?? "");

    /// <summary>Annotates the pod, so that its kubelet updates the files now instead of within a minute.</summary>
    public static IStep[] Tell(V1Pod pod, V1Secret secret, DateTimeOffset now)
    {
        var version = secret.Metadata.ResourceVersion ?? "";
        var what = $"refresh the files of {pod.Metadata.Name}";
        var told = FileRequest.Files.Read(pod);
        var request = told?.Stamp != version ? new FileRequest(version, now)
            : (now - told.At)?.Duration() >= TellsAgainAfter ? new FileRequest(version)
            : null;
        return request is null || pod is not { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
            ? []
            : [new AnnotatePod(ObjectReference.Of(pod), FileRequest.Files.To(request), what, new(StepResult.Done, what))];
    }
}
