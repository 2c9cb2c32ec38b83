using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Logs;

/// <summary><c>slotwise logs NAME</c>: merges a cluster's logs with the operator's lines about it.</summary>
static partial class LogsCommand
{
    public static Command Build()
    {
        var name = new Argument<string>("NAME") { Description = "The name of the RedisCluster" };
        var follow = new Option<bool>("--follow", "-f") { Description = "Keep printing new lines, until Ctrl-C" };
        var since = new Option<TimeSpan?>("--since")
        {
            Description = "Only lines that are newer than this, such as 90s, 10m or 1h30m",
            HelpName = "DURATION",
            CustomParser = ParseDuration,
        };
        var where = new LiveOptions();
        var command = new Command("logs", "Merges the logs of a cluster's servers, its Jobs and the operator by time")
        {
            name, follow, since,
        };
        where.AddTo(command);
        command.SetAction(async (result, token) =>
        {
            var (configuration, cluster) = where.Locate(result, result.GetRequiredValue(name));
            using var api = new LiveApi(configuration);
            var output = PipeOutput.TryOpen() ?? result.InvocationConfiguration.Output;
            var errors = result.InvocationConfiguration.Error;
            var merge = new LogMerge(api, cluster, TimeProvider.System.GetUtcNow() - result.GetValue(since));
            try
            {
                var hasRead = await merge.PrintExistingAsync(output, errors, token);
                if (result.GetValue(follow))
                {
                    await merge.FollowAsync(output, errors, token);
                }

                return hasRead ? 0 : 1;
            }
            catch (IOException error) when (error.HResult == PipeOutput.BrokenPipe)
            {
                return 0;
            }
        });
        return command;
    }

    static TimeSpan? ParseDuration(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (Duration().Match(text) is { Length: > 0 } match)
        {
            return new TimeSpan(Part(1), Part(2), Part(3));
        }

        result.AddError($"--since {text}: must be hours, minutes and seconds, such as 90s, 10m or 24h");
        return null;

        int Part(int group) =>
            match.Groups[group] is { Success: true } part ? int.Parse(part.Value, CultureInfo.InvariantCulture) : 0;
    }

    [GeneratedRegex(@"^(?:([0-9]{1,5})h)?(?:([0-9]{1,6})m)?(?:([0-9]{1,8})s)?\z")]
    private static partial Regex Duration();
}
