using System.Text.RegularExpressions;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Doctor;

/// <summary>What a bundle keeps of logs.</summary>
static partial class LogFilter
{
    const string LeftOut = "(lines left out)";

    /// <summary>
    /// A server quotes keys, values and lines of its configuration, and dumps memory and commands when it crashes. So only its regular lines, those of the
    /// start script and stack traces are kept, each up to its first quote.
    /// </summary>
    public static string OfServer(string log)
    {
        var kept = new List<string>();
        foreach (var line in log.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.TrimEnd('\r')).Where(line => line.Length > 0))
        {
            if (KnownLine().IsMatch(line) && !Dump().IsMatch(line))
            {
                kept.Add(Quote().Replace(line, DirectiveSecrets.Hidden));
            }
            else if (kept is not [.., LeftOut])
            {
                kept.Add(LeftOut);
            }
        }

        return string.Concat(kept.Select(line => $"{line}\n"));
    }

    /// <summary>Leaves out the lines about other clusters, in both formats of the log.</summary>
    public static string OfOperator(string log, NamespacedName cluster) => string.Concat(
        from line in log.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let subject = Subject().Match(line)
        where !subject.Success || new NamespacedName(subject.Groups["ns"].Value, subject.Groups["name"].Value) == cluster
        select $"{line}\n");

    /// <summary>A line of the server in its three formats, of a script, a heading, or a frame of a stack.</summary>
    [GeneratedRegex(@"^(\d+:([MSCX] |signal-handler )|pid=\d+ role=|(start|gate|handover): |(===|\*\*\*|------) [A-Z]|\S.*\[0x[0-9a-f]+\]$|Reading the configuration file)")]
    private static partial Regex KnownLine();

    /// <summary>Memory, and the arguments of a command.</summary>
    [GeneratedRegex(@"\([0-9a-f]{8,}\) -> |argv\[|[Qq]uery buffer|qbuf=")]
    private static partial Regex Dump();

    /// <summary>From a quote to the end of the line, but not from the apostrophe within a word, nor from the start of a field of logfmt.</summary>
    [GeneratedRegex("""((?<![A-Za-z])'|(?<!(timestamp|message)=|timestamp="[^"]*)"|`).*""")]
    private static partial Regex Quote();

    [GeneratedRegex("""^[\d:.]+ [a-z]+ +(?<ns>[a-z0-9-]+)/(?<name>[a-z0-9.-]+): |"name":"(?<name>[^"]*)","namespace":"(?<ns>[^"]*)""")]
    private static partial Regex Subject();
}
