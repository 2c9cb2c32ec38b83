using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>Has kubelets bring the files of the Secret with the credentials at once.</summary>
public static class CredentialFiles
{
    /// <summary>Asks for the files of those pods that lack them, once for each content.</summary>
    public static IEnumerable<IStep> Refresh(ClusterView view, IEnumerable<PodObservation> pods) =>
        from pod in pods
        let stamp = FileArrival.StampOf(view)
        where stamp is not null && FileArrival.ReportOf(pod) != stamp && FileArrival.AskedAt(view, pod) is null
        let what = $"refresh the files of {pod.Name}"
        select new AnnotatePod(
            ObjectReference.Of(pod.Pod),
            FileRequest.Credentials.To(new(stamp, view.Observation.At)),
            what,
            new(StepResult.Done, what));
}
