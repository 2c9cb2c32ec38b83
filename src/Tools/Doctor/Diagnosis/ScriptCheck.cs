namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>No script keeps a server from answering.</summary>
static class ScriptCheck
{
    public static bool IsBusy(PodObservation pod) =>
        pod.WhyNoAnswer?.StartsWith("BUSY ", StringComparison.Ordinal) == true;

    public static IEnumerable<Finding> Find(Examination exam) =>
        from pod in exam.View.Observation.Pods
        where IsBusy(pod)
        let kind = pod.WhyNoAnswer!.Contains("FUNCTION KILL", StringComparison.Ordinal) ? "FUNCTION" : "SCRIPT"
        select new Finding(
            Urgency.Critical,
            SlowCommandCheck.Name,
            $"{pod.Name} is running a long script, and answers all other commands with BUSY",
            "end the script. If it has written, the server answers UNKILLABLE: see docs/slow.md")
        {
            Command = exam.Cli($"--pod {pod.Name}", $"{kind} KILL"),
        };
}
