using System.Text.RegularExpressions;

namespace Slotwise.Redis;

public static partial class KeyText
{
    /// <summary>Quotes a key name, with escapes that redis-cli understands.</summary>
    /// <param name="maxLength">A longer name is truncated, and ends in three dots.</param>
    public static string Quote(ReadOnlySpan<byte> key, int maxLength)
    {
        var name = key[..Math.Min(key.Length, maxLength)].ToArray()
            .Select(one => (char)one is < ' ' or > '~' or '\\' or '"' ? $"\\x{one:x2}" : $"{(char)one}");
        return $"\"{string.Concat(name)}{(key.Length > maxLength ? "..." : "")}\"";
    }

    /// <summary>
    /// Formats key names for a message. <see cref="Redact"/> recognizes only this form, so use no other.
    /// </summary>
    public static string FormatNames(IEnumerable<string> quoted, bool isAll) =>
        $"({(isAll ? "namely" : "such as")} {string.Join(", ", quoted)})";

    public static bool HasKeyNames(string message) => NameLists().IsMatch(message);

    /// <summary>Redacts key names for a status or event, whose readers may not have access to the keys.</summary>
    /// <param name="place">Where the user finds the names.</param>
    public static string Redact(string message, string place = "the Job's log and by slotwise restore") =>
        RedactQuoted(RedactNames(message, place));

    /// <summary>Redacts the names that <see cref="FormatNames"/> has formatted, also within a JSON string.</summary>
    public static string RedactNames(string message, string place) =>
        NameLists().Replace(message, $"(named in {place})");

    /// <summary>Redacts the keys and arguments that a server quotes in its errors and its log.</summary>
    public static string RedactQuoted(string text) => QuotedByServer().Replace(text, "'...'");

    [GeneratedRegex(@"(?<=\bkey |args beginning with: |argv\[\d+\]: )'.*'(?!\w)|(?<=access the )'.*'(?= key)")]
    private static partial Regex QuotedByServer();

    [GeneratedRegex("""\((namely|such as) \\?"[^"]*"(, \\?"[^"]*")*\)""")]
    private static partial Regex NameLists();
}
