using System.Text.Json.Nodes;
using Slotwise.Tools.Doctor.Diagnosis;
using static Slotwise.Tools.CommandLine.JsonOutput;

namespace Slotwise.Tools.Doctor;

/// <summary>Formats the doctor's report as JSON. The fields are documented in docs/cli.md, and stable.</summary>
static class FindingsJson
{
    public static string Of(DoctorReadings readings, IReadOnlyList<Finding> findings) => Write(new()
    {
        ["namespace"] = readings.Examination.Namespace,
        ["name"] = readings.Examination.View.Observation.Key.Name,
        ["findings"] = List(findings, finding => new JsonObject
        {
            ["severity"] = finding.Urgency switch
            {
                Urgency.Critical => "critical",
                Urgency.Warning => "warning",
                _ => "note",
            },
            ["check"] = finding.Check,
            ["problem"] = finding.Problem,
            ["remedy"] = finding.Remedy,
            ["command"] = finding.Command,
            ["key"] = finding.Key,
            ["hashTag"] = finding.HashTag,
        }),
        ["gaps"] = List(FindingsText.Gaps(readings.Examination), gap => gap),
        ["error"] = readings.WhyIncomplete,
    });
}
