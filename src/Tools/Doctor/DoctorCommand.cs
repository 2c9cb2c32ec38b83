using Slotwise.Tools.Doctor.Diagnosis;
using Slotwise.Tools.Live;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Doctor;

/// <summary><c>slotwise doctor NAME</c>: reports current and imminent problems with remedies. It only reads.</summary>
static class DoctorCommand
{
    public static Command Build()
    {
        var where = new LiveOptions();
        var name = new Argument<string>("NAME") { Description = "The name of the RedisCluster" };
        var bundle = new Option<string?>("--bundle")
        {
            Description = "Also write a .tar.gz for a bug report, without secrets or keys",
            HelpName = "FILE",
        };
        var command = new Command("doctor", "Finds what is wrong with a RedisCluster or soon will be. Exit code 0: nothing, 2: something, 1: could not examine it") { name, bundle };
        var monitor = TrafficWatch.NewMonitorOption();
        var format = JsonOutput.NewOption();
        command.Add(monitor);
        command.Add(format);
        where.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var file = result.GetValue(bundle) is { } path ? new BundleFile(path) : null;
            await using var live = where.Open(result, result.GetRequiredValue(name));
            var readings = await DoctorReadings.CollectAsync(live, result.GetValue(monitor), cancellationToken);
            var findings = Checks.Run(readings.Examination).Select(AddContext).ToList();
            var isJson = result.GetValue(format) == "json";

            // Print the findings even if the examination was incomplete: a broken cluster is when they matter most.
            var (output, errors) = (result.InvocationConfiguration.Output, result.InvocationConfiguration.Error);
            output.Write(
                isJson ? FindingsJson.Of(readings, findings) : TextLayout.Fit(FindingsText.Write(readings, findings)));
            if (readings.WhyIncomplete is { } reason)
            {
                errors.WriteLine(TextLayout.Wrap($"slotwise: {reason}", TextLayout.ErrorWidth));
            }

            if (file is not null)
            {
                var text = FindingsText.Write(readings, [.. findings.Select(finding => finding.WithoutKeys())]);
                var files = await new Bundle(live.Api, readings).CollectAsync(text, cancellationToken);
                await file.WriteAsync(readings.Examination.View.Observation, files, cancellationToken);
                (isJson ? errors : output).WriteLine(
                    $"\nWrote {file.Path} with {files.Count} files. Look through it before you share it.");
            }

            return readings.WhyIncomplete is not null ? 1
                : findings.Any(finding => finding.Urgency != Urgency.Note) ? 2 : 0;
        });
        return command;
    }

    static Finding AddContext(Finding finding) => finding with
    {
        Problem = CommandHints.AddContext(finding.Problem),
        Remedy = CommandHints.AddContext(finding.Remedy),
        Command = finding.Command is { } command ? CommandHints.AddContext(command) : null,
    };
}
