namespace Slotwise.Reconcilers.State;

/// <summary>What a server printed before it ended, as the kubelet reports it.</summary>
public static class LastWords
{
    /// <summary>Characters to report: the end says why the server ended.</summary>
    const int MaxLength = 300;

    /// <summary>After this line a crash report only tells how to report bugs.</summary>
    const string ReportEnd = "BUG REPORT END";

    static readonly (string Words, string File)[] Damage =
    [
        ("corrupted cluster config file", "nodes.conf"),
        ("Bad file format reading the append only file", "append-only file"),
        ("' reading the append only file", "append-only file"),
        ("Invalid AOF manifest", "append-only file"),
        ("in RDB reading offset", "append-only file or dump"),
    ];

    /// <summary>
    /// The end of the message, from the start of a word. If it quotes a line of the configuration, only the directive
    /// is kept, as the value may be a password.
    /// </summary>
    public static string Of(V1ContainerStateTerminated? end)
    {
        var message = end?.Message ?? "";
        var reportEnd = message.LastIndexOf(ReportEnd, StringComparison.Ordinal);
        var lines = (reportEnd < 0 ? message : message[..(reportEnd + ReportEnd.Length)]).Split('\n')
            .Select(line => KeyText.HideQuoted(line.Trim()))
            .Where(line => line.Length > 0);
        var words = string.Join(", ", lines.Select(line =>
            line.StartsWith(">>> '", StringComparison.Ordinal) ? line[5..].Split(' ', '\'')[0] : line));
        return words.Length > MaxLength ? $"... {words[^(MaxLength + 1)..].Split(' ', 2)[^1]}" : words;
    }

    /// <summary>What the server could not read, such as "nodes.conf"; null if it ended for another reason.</summary>
    public static string? FindDamagedFile(V1ContainerStateTerminated? end) => (
        from sign in Damage
        where end?.Message?.Contains(sign.Words, StringComparison.Ordinal) == true
        select sign.File).FirstOrDefault();
}
