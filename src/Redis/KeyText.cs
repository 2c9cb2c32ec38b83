using System.Text.RegularExpressions;

namespace Slotwise.Redis;

public static partial class KeyText
{
    /// <summary>A key's name in quotes, with escapes that redis-cli reads.</summary>
    /// <param name="longest">A longer name is cut, and ends in three dots.</param>
    public static string Quote(ReadOnlySpan<byte> key, int longest)
    {
        var name = key[..Math.Min(key.Length, longest)].ToArray()
            .Select(one => (char)one is < ' ' or > '~' or '\\' or '"' ? $"\\x{one:x2}" : $"{(char)one}");
        return $"\"{string.Concat(name)}{(key.Length > longest ? "..." : "")}\"";
    }

    /// <summary>The only form in which a message may name keys, as <see cref="Hide"/> looks for it.</summary>
    public static string Aside(IEnumerable<string> quoted, bool isAll) =>
        $"({(isAll ? "namely" : "such as")} {string.Join(", ", quoted)})";

    public static bool NamesKeys(string message) => Asides().IsMatch(message);

    /// <summary>A pod's message for a status or an event, which people may read who may not read keys.</summary>
    /// <param name="place">Where the user finds the names.</param>
    public static string Hide(string message, string place = "the Job's log and by slotwise restore") =>
        HideQuoted(Asides().Replace(message, $"(named in {place})"));

    /// <summary>The same for the keys and arguments that a server quotes in its errors and its log.</summary>
    public static string HideQuoted(string text) => ServersQuotes().Replace(text, "'...'");

    [GeneratedRegex(@"(?<=\bkey |args beginning with: |argv\[\d+\]: )'.*'(?!\w)|(?<=access the )'.*'(?= key)")]
    private static partial Regex ServersQuotes();

    [GeneratedRegex("""\((namely|such as) "[^"]*"(, "[^"]*")*\)""")]
    private static partial Regex Asides();
}
