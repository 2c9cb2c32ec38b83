namespace Slotwise.Redis;

public static class KeyText
{
    /// <summary>A key's name in quotes, with escapes that redis-cli reads.</summary>
    /// <param name="longest">A longer name is cut, and ends in three dots.</param>
    public static string Quote(ReadOnlySpan<byte> key, int longest)
    {
        var name = key[..Math.Min(key.Length, longest)].ToArray()
            .Select(one => (char)one is < ' ' or > '~' or '\\' or '"' ? $"\\x{one:x2}" : $"{(char)one}");
        return $"\"{string.Concat(name)}{(key.Length > longest ? "..." : "")}\"";
    }
}
