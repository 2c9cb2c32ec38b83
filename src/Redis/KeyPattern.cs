namespace Slotwise.Redis;

/// <summary>Matches Redis glob patterns, with *, ?, [a-z], [^a] and backslash escapes.</summary>
static class KeyPattern
{
    /// <summary>Backtracks only to the last star, so the time is at most the product of the two lengths.</summary>
    public static bool Matches(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> key)
    {
        var next = 0;
        (int Next, int At)? star = null;
        for (var at = 0; at < key.Length;)
        {
            if (next < pattern.Length && pattern[next] == '*')
            {
                next++;
                if (next == pattern.Length)
                {
                    return true;
                }

                star = (next, at);
            }
            else if (MatchOne(pattern[next..], key[at]) is > 0 and var length)
            {
                next += length;
                at++;
            }
            else if (star is { } last)
            {
                next = last.Next;
                at = last.At + 1;
                star = (next, at);
            }
            else
            {
                return false;
            }
        }

        return !pattern[next..].ContainsAnyExcept((byte)'*');
    }

    /// <summary>Returns the slot of a literal pattern, or of a hash tag before any wildcard; otherwise null.</summary>
    public static int? FindSlot(ReadOnlySpan<byte> pattern)
    {
        var start = new List<byte>();
        for (; pattern is [not ((byte)'*' or (byte)'?' or (byte)'['), ..]; pattern = pattern[1..])
        {
            pattern = pattern is [(byte)'\\', _, ..] ? pattern[1..] : pattern;
            start.Add(pattern[0]);
        }

        var open = start.IndexOf((byte)'{');
        var hasTag = open >= 0 && start.IndexOf((byte)'}', open) > open + 1;
        return pattern.IsEmpty || hasTag ? SlotHash.Of([.. start]) : null;
    }

    /// <returns>The length of the pattern's first element; 0 if that element does not match.</returns>
    static int MatchOne(ReadOnlySpan<byte> pattern, byte letter) => pattern switch
    {
        [] => 0,
        [(byte)'?', ..] => 1,
        [(byte)'[', ..] => MatchSet(pattern, letter),
        [(byte)'\\', var escaped, ..] => escaped == letter ? 2 : 0,
        [var plain, ..] => plain == letter ? 1 : 0,
    };

    static int MatchSet(ReadOnlySpan<byte> pattern, byte letter)
    {
        var isNegated = pattern is [_, (byte)'^', ..];
        var isIn = false;
        var end = isNegated ? 2 : 1;
        while (end < pattern.Length && pattern[end] != ']')
        {
            var (first, last, length) = pattern[end..] switch
            {
                [(byte)'\\', var escaped, ..] => (escaped, escaped, 2),
                [var from, (byte)'-', var to, ..] => (from, to, 3),
                _ => (pattern[end], pattern[end], 1),
            };
            isIn |= letter >= Math.Min(first, last) && letter <= Math.Max(first, last);
            end += length;
        }

        return isIn != isNegated ? Math.Min(end + 1, pattern.Length) : 0;
    }
}
