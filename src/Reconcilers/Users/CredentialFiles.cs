using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>Makes kubelets update the mounted credentials Secret at once, by annotating the pods.</summary>
public static class CredentialFiles
{
    /// <summary>
    /// Returns steps that annotate each pod whose mounted credentials are outdated, so that its kubelet updates them at
    /// once. A pod is annotated once per version of the Secret.
    /// </summary>
    public static IEnumerable<IStep> Refresh(ClusterView view, IEnumerable<PodObservation> pods) =>
        from pod in pods
        let stamp = CredentialsSync.StampOf(view)
        where stamp is not null
            && CredentialsSync.ReportedStampOf(pod) != stamp
            && CredentialsSync.RequestedAt(view, pod) is null
        let what = $"refresh the files of {pod.Name}"
        select new AnnotatePod(
            ObjectReference.Of(pod.Pod),
            FileSyncRequest.Credentials.To(new(stamp, view.Observation.At)),
            what,
            new(StepResult.Done, what));
}
