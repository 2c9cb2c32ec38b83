using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Slotwise.Redis;

/// <summary>Derives the originating cluster and the time from the ID of a backup or archived second.</summary>
public static partial class RestoreSourceId
{
    public static string LineageOf(string identity) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)), 0, 5);

    /// <summary>
    /// Whether the ID names a backup or archived second of this very cluster. False for plain RDB files, and for an
    /// earlier cluster of the same name.
    /// </summary>
    public static bool IsCreatedBy(string id, string identity, DateTimeOffset createdAt) =>
        id.Split('-').Contains($"{LineageOf(identity)}{createdAt.ToUnixTimeSeconds():x8}");

    /// <summary>
    /// Returns the time, in whole seconds, in the ID of a backup or archived second; null for plain RDB files.
    /// </summary>
    public static DateTimeOffset? FindTime(string id) => DateTimeOffset.TryParseExact(
        Time().Match(id).Value, "-yyyyMMdd-HHmmss", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
        out var time)
        ? time
        : null;

    [GeneratedRegex("-[0-9]{8}-[0-9]{6}(?=[.-])", RegexOptions.RightToLeft)]
    private static partial Regex Time();
}
