using System.Text;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Doctor;

/// <summary>The doctor's report: a verdict, each finding with its remedy, and what could not be checked.</summary>
static class FindingsText
{
    public static string Write(DoctorReadings readings, IReadOnlyList<Finding> findings)
    {
        var key = readings.Examination.View.Observation.Key;
        var gaps = Gaps(readings.Examination);
        var counts = string.Join(", ", findings.CountBy(finding => finding.Urgency).Select(count => Count(count.Key, count.Value)));
        var verdict = findings.Any(finding => finding.Urgency != Urgency.Note)
            ? counts
            : (gaps.Count > 0 ? "nothing is wrong in what could be checked" : "nothing is wrong") + (counts.Length > 0 ? $"; {counts}" : "");
        var text = new StringBuilder($"{key.Namespace}/{key.Name}: {verdict}\n");
        foreach (var finding in findings)
        {
            text.Append($"\n{finding.Urgency.ToString().ToUpperInvariant(),-9}{finding.Check}: {finding.Problem.ReplaceLineEndings(" ")}\n");
            text.Append(finding.HashTag is { } tag ? $"         Hash tag: {tag}\n" : "");
            text.Append(finding.Key is { } name ? $"         Key: {name}\n" : "");
            text.Append($"         Remedy: {finding.Remedy}\n");
            text.Append(finding.Command is { } command ? $"           {command}\n" : "");
        }

        gaps.ForEach(gap => text.Append($"\nNot checked: {gap}\n"));
        return text.ToString();
    }

    /// <summary>Lists what could not be checked.</summary>
    public static List<string> Gaps(Examination exam) => [.. FindGaps(exam), .. exam.Workload.Gaps];

    static string Count(Urgency urgency, int count) => urgency switch
    {
        Urgency.Critical => $"{count} critical",
        Urgency.Warning => Plural.Of(count, "warning"),
        _ => Plural.Of(count, "note"),
    };

    static IEnumerable<string> FindGaps(Examination exam)
    {
        var seen = exam.View.Observation;
        var unresponsive = seen.Pods.Where(pod => !exam.Facts.ContainsKey(pod.Name)).Select(pod => pod.Name).ToList();
        if (unresponsive.Count > 0)
        {
            yield return unresponsive.Count == seen.Pods.Count
                ? "everything that only servers report, as none answered"
                : $"{string.Join(", ", unresponsive)}, which did not answer";
        }

        if (exam.Facts.Values.Any(facts => facts.Earlier is null))
        {
            yield return "whether errors and lag are growing, and whether an operator runs";
        }

        var unlisted = exam.Facts.Where(server => server.Value.Users is null).Select(server => server.Key).ToList();
        if (unlisted.Count > 0)
        {
            yield return $"users that were created by hand on {Examination.Names(unlisted)}, which refused ACL LIST";
        }

        if (seen.Nodes.Count == 0 && seen.Pods.Any(pod => pod.NodeName.Length > 0))
        {
            yield return "zones and the health of nodes, as no Node could be read";
        }
    }
}
