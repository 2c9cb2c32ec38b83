using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Slotwise.Data.Catalogue;

/// <summary>Records in a pinned backup that its exact restore has begun to replace keys, and which.</summary>
public sealed record Replacement
{
    /// <summary>The id of the restored backup or second; null for plain files.</summary>
    public string? Source { get; init; }

    /// <summary>The source's last write; null unless it is of a cluster with this name and namespace.</summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>See <see cref="DigestOf"/>; null if the restore names neither keys nor slots.</summary>
    public string? Choice { get; init; }

    /// <summary>Whether the restore has patterns in <c>except</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasExcept { get; init; }

    /// <summary>Identifies a choice of keys. Patterns can be key names, and a manifest is never encrypted.</summary>
    internal static string DigestOf(KeyChoice choice)
    {
        var text = $"{Join(choice.Patterns)} {Join(choice.Except)} {choice.Slots}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);

        static string Join(IEnumerable<string> patterns) =>
            string.Join(',', patterns.Order(StringComparer.Ordinal).Select(pattern => $"{pattern.Length}:{pattern}"));
    }
}
