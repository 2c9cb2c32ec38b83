namespace Slotwise.Reconcilers.State;

/// <summary>What a server printed before it ended, as the kubelet reports it.</summary>
public static class LastWords
{
    /// <summary>Characters to report: the end says why the server ended.</summary>
    const int MaxLength = 300;

    /// <summary>After this line a crash report only tells how to report bugs.</summary>
    const string ReportEnd = "BUG REPORT END";

    /// <summary>
    /// The end of the message. If it quotes a line of the configuration, only the directive is kept, as the value may
    /// be a password.
    /// </summary>
    public static string Of(V1ContainerStateTerminated? end)
    {
        var message = end?.Message ?? "";
        var reportEnd = message.LastIndexOf(ReportEnd, StringComparison.Ordinal);
        var lines = (reportEnd < 0 ? message : message[..(reportEnd + ReportEnd.Length)]).Split('\n')
            .Select(line => line.Trim())
            .Where(line => line.Length > 0);
        var words = string.Join(", ", lines.Select(line =>
            line.StartsWith(">>> '", StringComparison.Ordinal) ? line[5..].Split(' ', '\'')[0] : line));
        return words.Length > MaxLength ? words[^MaxLength..] : words;
    }
}
