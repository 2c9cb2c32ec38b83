using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Brings a changed Secret to the running pods of a follower or an archiver.</summary>
public static class WorkerFiles
{
    /// <summary>A kubelet may look at the pod a moment before it hears of the new Secret.</summary>
    static readonly TimeSpan TellsAgainAfter = TimeSpan.FromSeconds(2);

    /// <summary>When to look again for a pod that was told only once; null if there is none.</summary>
    public static TimeSpan? FindInterval(ClusterView view)
    {
        IEnumerable<V1Pod> pods = [.. view.Observation.Follower.Pods ?? [], .. view.Observation.Archiver?.Pods ?? []];
        var notes = from pod in pods
                    where pod is { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
                    select FileRequest.Files.Read(pod);
        return notes.Any(note => note?.At is not null) ? TellsAgainAfter : null;
    }

    /// <summary>Whether the pod runs, and has not been told twice of this version yet.</summary>
    public static bool MayLack(V1Pod pod, V1Secret secret) =>
        pod is { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
        && FileRequest.Files.Read(pod) != new FileRequest(secret.Metadata.ResourceVersion ?? "");

    /// <summary>A kubelet updates a pod's files once a minute, or at once when the pod changes.</summary>
    public static IStep[] Tell(V1Pod pod, V1Secret secret, DateTimeOffset now)
    {
        var version = secret.Metadata.ResourceVersion ?? "";
        var what = $"refresh the files of {pod.Metadata.Name}";
        var told = FileRequest.Files.Read(pod);
        var note = told?.Stamp != version ? new FileRequest(version, now)
            : (now - told.At)?.Duration() >= TellsAgainAfter ? new FileRequest(version)
            : null;
        return note is null || pod is not { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
            ? []
            : [new AnnotatePod(ObjectReference.Of(pod), FileRequest.Files.To(note), what, new(StepResult.Done, what))];
    }
}
