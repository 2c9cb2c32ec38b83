using System.Security.Cryptography;

namespace Slotwise.Redis;

/// <summary>A filter for the keys to copy from a source or file. The keys are written to database 0.</summary>
/// <param name="database">Null if the user named none. Keys outside database 0 then abort the copy.</param>
/// <param name="patterns">Glob patterns as for SCAN MATCH. Without any, all keys of the database match.</param>
public sealed class KeyChoice(int? database, IReadOnlyList<string>? patterns)
{
    public const int MaxPatterns = 64;
    public const int MaxPatternLength = 256;

    readonly byte[][] _patterns = [.. (patterns ?? []).Select(Encoding.UTF8.GetBytes)];
    readonly byte[][] _excluded = [];

    public static KeyChoice None { get; } = new(null, null);

    public int? Database => database;

    public IReadOnlyList<string> Patterns { get; } = patterns ?? [];

    /// <summary>
    /// The slots whose keys are copied; null for all. Only a RedisRestore into a running cluster sets it.
    /// </summary>
    public SlotSet? Slots { get; init; }

    /// <summary>Exclusion patterns, which take precedence. Only a restore in place has them.</summary>
    public IReadOnlyList<string> Except
    {
        get => field ?? [];
        init => (field, _excluded) = (value, [.. value.Select(Encoding.UTF8.GetBytes)]);
    }

    /// <summary>The number of the source's database from which keys are copied.</summary>
    public int SourceDatabase => database ?? 0;

    /// <summary>Whether the user has set a filter, so some keys may not be copied.</summary>
    public bool IsSet => database is not null || HasPatterns;

    public bool HasPatterns => _patterns is not [] || _excluded is not [];

    /// <summary>
    /// A hash of the database number and key patterns, to detect a changed filter; null for all keys of database 0.
    /// </summary>
    public string? Id => SourceDatabase == 0 && !HasPatterns ? null : field ??= Hash();

    public bool Includes(int keyDatabase, ReadOnlySpan<byte> key) => keyDatabase == SourceDatabase && Matches(key);

    public bool Matches(ReadOnlySpan<byte> key)
    {
        if (Slots?.Contains(SlotHash.Of(key)) == false)
        {
            return false;
        }

        return (_patterns is [] || MatchesAny(_patterns, key)) && !MatchesAny(_excluded, key);
    }

    /// <summary>Returns the slots that can contain matching keys.</summary>
    public SlotSet FindPossibleSlots()
    {
        var slots = _patterns.Select(pattern => KeyPattern.FindSlot(pattern)).ToList();
        return Slots ?? (slots is [] || slots.Contains(null) ? SlotSet.Full : SlotSet.Of([.. slots.OfType<int>()]));
    }

    static bool MatchesAny(byte[][] patterns, ReadOnlySpan<byte> key)
    {
        foreach (var pattern in patterns)
        {
            if (KeyPattern.Matches(pattern, key))
            {
                return true;
            }
        }

        return false;
    }

    string Hash()
    {
        var parts = _patterns.Select(one => Convert.ToHexString(one)).Distinct().Order(StringComparer.Ordinal);
        var text = $"{SourceDatabase} {string.Join(' ', parts)}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(text)), 0, 6);
    }
}
