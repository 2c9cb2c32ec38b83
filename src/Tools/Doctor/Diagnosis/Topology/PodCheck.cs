using Slotwise.Reconcilers.Provisioning;
using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that every pod runs and answers, and that its node is Ready.</summary>
static class PodCheck
{
    const string Name = "pods";

    static readonly TimeSpan Recent = TimeSpan.FromDays(1);

    /// <summary>Skips the pods of a node that is not Ready, because the finding about that node names them.</summary>
    public static IEnumerable<Finding> FindAbsent(Examination exam) =>
        from absent in WaitForPods.Find(exam.View)
        let node = exam.View.Observation.Pods.FirstOrDefault(pod => pod.Name == absent.Pod)?.NodeName
        where node is null || exam.View.Observation.FindNode(node) is not { IsReady: false }
        select new Finding(
            Urgency.Warning,
            Name,
            absent.Wait.Message,
            $"if this lasts, see kubectl describe pod {absent.Pod} {exam.Scope}, and its log");

    public static IEnumerable<Finding> FindNodeFailuresAndExits(Examination exam)
    {
        var seen = exam.View.Observation;
        foreach (var pods in seen.Pods.GroupBy(pod => pod.NodeName))
        {
            if (seen.FindNode(pods.Key) is { IsReady: false })
            {
                yield return new(
                    Urgency.Warning,
                    Name,
                    $"node {pods.Key} does not report, so Kubernetes cannot restart or replace "
                    + Names(pods.Select(pod => pod.Name)),
                    "bring it back; if it is off for good, delete its Node");
            }
        }

        foreach (var pod in seen.Pods)
        {
            if (pod.Container?.LastState?.Terminated is { FinishedAt: { } at } exit && seen.At - at < Recent)
            {
                var when = $"{at.UtcDateTime:yyyy-MM-dd HH:mm} UTC";
                yield return OomKill.Is(exit)
                    ? new(
                        Urgency.Warning,
                        MemoryUseCheck.Name,
                        $"{pod.Name} {OomKill.Message} at {when}",
                        MemoryUseCheck.HeadroomAdvice)
                    : new(
                        Urgency.Note,
                        Name,
                        $"the server of {pod.Name} exited at {when} with code {exit.ExitCode} "
                        + $"(restarts: {pod.Restarts})",
                        $"kubectl logs {pod.Name} {exam.Scope} -c redis --previous says why");
            }
        }
    }
}
