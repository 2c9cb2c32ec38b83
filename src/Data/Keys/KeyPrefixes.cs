namespace Slotwise.Data.Keys;

/// <summary>Splits key names into prefixes.</summary>
static class KeyPrefixes
{
    public const int MaxDepth = 6;
    public const int MaxLength = 96;

    /// <summary>Finds prefix ends: after each separator, and after the word in a name like <c>user17</c>.</summary>
    public static Span<int> FindEnds(ReadOnlySpan<byte> key, Span<int> ends)
    {
        var (count, letters, isWord) = (0, 0, false);
        for (var at = 0; at < Math.Min(key.Length, MaxLength) && count < ends.Length; at++)
        {
            var letter = (char)key[at];
            if (letter is ':' or '/' or '|' or '.' or '_' or '-' or '#' or '=')
            {
                ends[count++] = at + 1;
            }
            else if (at == letters && char.IsAsciiLetter(letter))
            {
                letters++;
                isWord |= !char.IsAsciiHexDigit(letter);
            }
            else if (at == letters && isWord && char.IsAsciiDigit(letter))
            {
                ends[count++] = at;
            }
        }

        return ends[..count];
    }
}
