using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Slotwise.Data.Catalogue;

/// <summary>Records in a pinned backup that its exact restore has begun to replace keys, and which.</summary>
public sealed record Replacement
{
    /// <summary>The ID of the restored backup or point in time; null for plain files.</summary>
    public string? Source { get; init; }

    /// <summary>The time of the source's last write; null unless it has this cluster's name and namespace.</summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>A hash of the key patterns and slots that the restore selects; null if it names neither.</summary>
    public string? Choice { get; init; }

    /// <summary>Whether the restore has patterns in <c>except</c>.</summary>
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
