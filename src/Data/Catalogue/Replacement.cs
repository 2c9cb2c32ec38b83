using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Slotwise.Data.Catalogue;

/// <summary>
/// A record in the backup taken before an exact (in-place) restore. It says that the restore has begun to replace the
/// cluster's keys, and which keys.
/// </summary>
public sealed record Replacement
{
    /// <summary>The ID of the backup or point in time being restored; null when restoring plain files.</summary>
    public string? Source { get; init; }

    /// <summary>
    /// The time of the last write in the data being restored; null unless that data comes from a cluster with this
    /// one's name and namespace.
    /// </summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>A hash of the key patterns and slots that the restore selects; null if it names neither.</summary>
    public string? Choice { get; init; }

    /// <summary>Whether the restore leaves some keys untouched, because its <c>except</c> list has patterns.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasExcept { get; init; }

    /// <summary>Hashes a key selection, because patterns can reveal key names and manifests are unencrypted.</summary>
    internal static string DigestOf(KeyChoice choice)
    {
        var text = $"{Join(choice.Patterns)} {Join(choice.Except)} {choice.Slots}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);

        static string Join(IEnumerable<string> patterns) =>
            string.Join(',', patterns.Order(StringComparer.Ordinal).Select(pattern => $"{pattern.Length}:{pattern}"));
    }
}
