using System.Text.RegularExpressions;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Doctor;

/// <summary>Filters logs for a bundle.</summary>
static partial class LogFilter
{
    const string LeftOut = "(lines left out)";

    /// <summary>
    /// Keeps only the server's regular lines, the start script's lines and stack traces, each up to its first quote. A
    /// server quotes keys, values and configuration, and dumps memory and commands when it crashes.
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
        where (SubjectOf(line) ?? cluster) == cluster
        select $"{line}\n");

    /// <summary>Returns the resource that a line of the operator is about; null if it names none.</summary>
    public static NamespacedName? SubjectOf(string line) => Subject().Match(line) is { Success: true } subject
        ? new NamespacedName(subject.Groups["ns"].Value, subject.Groups["name"].Value)
        : null;

    /// <summary>
    /// Matches the log lines that a support bundle may keep: a Redis log line in any of three formats, a line of the
    /// pod's own scripts, a crash report heading or a stack frame.
    /// </summary>
    [GeneratedRegex(@"^(\d+:([MSCX] |signal-handler )|pid=\d+ role=|(start|gate|handover): |(===|\*\*\*|------) [A-Z]|\S.*\[0x[0-9a-f]+\]$|Reading the configuration file)")]
    private static partial Regex KnownLine();

    /// <summary>Matches log lines that dump memory or command arguments, which support bundles must omit.</summary>
    [GeneratedRegex(@"\([0-9a-f]{8,}\) -> |argv\[|[Qq]uery buffer|qbuf=")]
    private static partial Regex Dump();

    /// <summary>
    /// Matches the part of a log line to redact: from the first quote to the end, as servers quote keys and values.
    /// Apostrophes and the quotes around logfmt fields do not count.
    /// </summary>
    [GeneratedRegex("""((?<![A-Za-z])'|(?<!(timestamp|message)=|timestamp="[^"]*)"|`).*""")]
    private static partial Regex Quote();

    [GeneratedRegex("""^[\d:.]+ [a-z]+ +(?<ns>[a-z0-9-]+)/(?<name>[a-z0-9.-]+): |"name":"(?<name>[^"]*)","namespace":"(?<ns>[^"]*)""")]
    private static partial Regex Subject();
}
