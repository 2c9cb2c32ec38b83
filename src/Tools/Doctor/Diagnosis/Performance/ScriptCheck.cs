namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Finds servers that a long-running script blocks.</summary>
static class ScriptCheck
{
    public static IEnumerable<Finding> Find(Examination exam) =>
        from pod in exam.View.Observation.Pods
        where pod.ScriptKillCommand is not null
        select new Finding(
            Urgency.Critical,
            SlowCommandCheck.Name,
            $"{pod.Name} is running a long script, and answers all other commands with BUSY",
            "end the script. If it has written, the server answers UNKILLABLE: see docs/slow.md")
        {
            Command = exam.CliCommandLine($"--pod {pod.Name}", pod.ScriptKillCommand!),
        };
}
