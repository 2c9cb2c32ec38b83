using System.Text.RegularExpressions;

namespace Slotwise.Data.Files;

/// <summary>Parses the manifest of a multi-part append-only file.</summary>
static partial class AofManifest
{
    /// <returns>The file names of the base and of the incremental parts, in order.</returns>
    public static List<string> Parse(string text)
    {
        var parts = new List<string>();
        var hasBase = false;
        var sequence = 0L;
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries).Where(line => line is [not '#', ..]))
        {
            var fields = Word().Matches(line).Select(word => Unquote(word.Value)).Chunk(2)
                .ToLookup(pair => pair[0], pair => pair.ElementAtOrDefault(1), StringComparer.OrdinalIgnoreCase);
            if (fields["file"].LastOrDefault() is not { } name || name.AsSpan().ContainsAny('/', '\\')
                || name.Any(char.IsControl) || !long.TryParse(fields["seq"].LastOrDefault(), out var number))
            {
                throw Damaged();
            }

            switch (fields["type"].LastOrDefault())
            {
                case "b" when !hasBase:
                    hasBase = true;
                    parts.Insert(0, name);
                    break;
                case "i" when number > sequence:
                    sequence = number;
                    parts.Add(name);
                    break;
                case "h":
                    // A "history" part is obsolete since the last AOF rewrite, so it is not loaded.
                    break;
                default:
                    throw Damaged();
            }
        }

        return parts is [] ? throw Damaged() : parts;
    }

    static TransferException Damaged() => TransferException.Damaged("is no valid manifest of an append-only file");

    /// <summary>Unquotes a file name. Servers quote names with spaces, and escape non-ASCII bytes as \xHH.</summary>
    static string Unquote(string word) => word is ['"', .. var inner, '"']
        ? Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(Escape().Replace(inner, escape => escape.Length == 2
            ? escape.Value[1..]
            : $"{(char)Convert.ToByte(escape.Value[2..], 16)}")))
        : word;

    [GeneratedRegex("""("([^"\\]|\\.)*")|\S+""")]
    private static partial Regex Word();

    [GeneratedRegex(@"\\(x[0-9a-f]{2}|.)")]
    private static partial Regex Escape();
}
