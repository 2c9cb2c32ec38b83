using System.Security.Cryptography;

namespace Slotwise.Redis;

/// <summary>Which keys of a source or a file move. They arrive in database 0.</summary>
/// <param name="database">Null if the user has named none. Keys outside database 0 then stop the move.</param>
/// <param name="patterns">As for SCAN's MATCH. Without any, all keys of the database move.</param>
public sealed class KeyChoice(int? database, IReadOnlyList<string>? patterns)
{
    public const int MaxPatterns = 64;
    public const int MaxPatternLength = 256;

    readonly byte[][] _patterns = [.. (patterns ?? []).Select(Encoding.UTF8.GetBytes)];
    readonly byte[][] _spared = [];

    public static KeyChoice None { get; } = new(null, null);

    public int? Database => database;

    public IReadOnlyList<string> Patterns { get; } = patterns ?? [];

    /// <summary>Null for all. Only a restore in place chooses slots.</summary>
    public SlotSet? Slots { get; init; }

    /// <summary>
    /// Patterns of keys that are not chosen, whatever else says so. Only a restore in place has them.
    /// </summary>
    public IReadOnlyList<string> Except
    {
        get => field ?? [];
        init => (field, _spared) = (value, [.. value.Select(Encoding.UTF8.GetBytes)]);
    }

    /// <summary>The database that is read.</summary>
    public int SourceDatabase => database ?? 0;

    /// <summary>Whether keys may stay behind.</summary>
    public bool IsMade => database is not null || HasPatterns;

    public bool HasPatterns => _patterns is not [] || _spared is not [];

    /// <summary>Tells this choice from those that move other keys; null for all keys of database 0.</summary>
    public string? Id => SourceDatabase == 0 && !HasPatterns ? null : field ??= Hash();

    public bool Includes(int keyDatabase, ReadOnlySpan<byte> key) => keyDatabase == SourceDatabase && Matches(key);

    public bool Matches(ReadOnlySpan<byte> key)
    {
        if (Slots?.Contains(SlotHash.Of(key)) == false)
        {
            return false;
        }

        return (_patterns is [] || MatchesAny(_patterns, key)) && !MatchesAny(_spared, key);
    }

    /// <summary>The slots in which chosen keys can lie.</summary>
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
