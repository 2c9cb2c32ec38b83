using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Tools.Doctor;

namespace Slotwise.Tools.Logs;

/// <summary>A line of a container's log, with the time at which its node received it.</summary>
sealed record LogLine(DateTimeOffset At, string Source, string Text)
{
    /// <summary>Splits off the timestamp. Returns null for the kubelet's own errors, which have none.</summary>
    public static LogLine? Parse(string source, string line) =>
        line.Split(' ', 2) is [[>= '0' and <= '9', .., 'Z' or (>= '0' and <= '9')] stamp, .. var text]
        && DateTimeOffset.TryParse(stamp, CultureInfo.InvariantCulture, out var at)
            ? new LogLine(at, source, string.Concat(text))
            : null;

    public bool IsAbout(NamespacedName cluster) => LogFilter.SubjectOf(Text) == cluster;

    /// <summary>Formats the line. Control characters are replaced, as clients can make a server log any text.</summary>
    public string Format(int sourceWidth)
    {
        var text = string.Concat(Unpack().Select(letter => char.IsControl(letter) ? ' ' : letter));
        return $"{At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'} {Source.PadRight(sourceWidth)} {text}".TrimEnd();
    }

    /// <summary>Reduces a JSON line of the operator or a worker to its level, message and error.</summary>
    string Unpack()
    {
        try
        {
            return Text is ['{', ..] && JsonNode.Parse(Text) is JsonObject line && line["message"] is { } message
                ? $"{line["level"]}: {message} {line["error"]}"
                : Text;
        }
        catch (Exception error) when (error is JsonException or ArgumentException or InvalidOperationException)
        {
            return Text;
        }
    }
}
