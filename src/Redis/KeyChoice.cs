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

    public static KeyChoice None { get; } = new(null, null);

    public int? Database => database;

    public IReadOnlyList<string> Patterns { get; } = patterns ?? [];

    /// <summary>Null for all. Only a restore in place chooses slots.</summary>
    public SlotSet? Slots { get; init; }

    /// <summary>The database that is read.</summary>
    public int SourceDatabase => database ?? 0;

    /// <summary>Whether keys may stay behind.</summary>
    public bool IsMade => database is not null || HasPatterns;

    public bool HasPatterns => _patterns is not [];

    /// <summary>Tells this choice from those that move other keys; null for all keys of database 0.</summary>
    public string? Id => SourceDatabase == 0 && !HasPatterns ? null : field ??= Hash();

    public bool Includes(int keyDatabase, ReadOnlySpan<byte> key) => keyDatabase == SourceDatabase && Matches(key);

    public bool Matches(ReadOnlySpan<byte> key)
    {
        if (Slots?.Contains(SlotHash.Of(key)) == false)
        {
            return false;
        }

        foreach (var pattern in _patterns)
        {
            if (KeyPattern.Matches(pattern, key))
            {
                return true;
            }
        }

        return _patterns is [];
    }

    string Hash()
    {
        var parts = _patterns.Select(one => Convert.ToHexString(one)).Distinct().Order(StringComparer.Ordinal);
        var text = $"{SourceDatabase} {string.Join(' ', parts)}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(text)), 0, 6);
    }
}
