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

    /// <summary>A restore's message for a status or an event, which more people may read than keys.</summary>
    public static string Hide(string message) => Doubted().Replace(
        Refused().Replace(message, "a key that the Job's log names"),
        "some keys, which the Job's log and slotwise backup verify --time name,");

    [GeneratedRegex("the key \"[^\"]*\"")]
    private static partial Regex Refused();

    [GeneratedRegex("""("[^"]*", )*"[^"]*"( and [\w ,]+ more)?(?= may have other values)""")]
    private static partial Regex Doubted();
}
