using System.Text.RegularExpressions;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// The product and version of a server, which decide whether it is supported and which masters it can replicate.
/// </summary>
public sealed partial record ServerVersion(bool IsValkey, int Major, int Minor)
{
    /// <summary>The last version before Valkey forked. Both products read what it and older versions write.</summary>
    static readonly (int, int) LastShared = (7, 2);

    /// <summary>Whether the operator supports this version: Redis 7.0 to 8.x, or Valkey 7.2 to 9.</summary>
    public bool IsSupported => IsValkey ? Major is 8 or 9 || (Major == 7 && Minor >= 2) : Major is 7 or 8;

    /// <summary>Whether it has BLESS, which protects keys from eviction.</summary>
    public bool HasBless => !IsValkey && (Major, Minor).CompareTo((8, 12)) >= 0;

    /// <summary>Whether its replicas learn which slots are MIGRATING or IMPORTING.</summary>
    public bool ReplicatesOpenSlots => IsValkey && Major >= 8;

    /// <summary>The version that a server reports.</summary>
    public static ServerVersion? Of(RedisInfo info) => Parse(info.IsValkey, info.ValkeyVersion ?? info.RedisVersion);

    /// <summary>
    /// Infers the version from an image's name; null if the tag is too vague, like <c>redis:8</c>, which still gets new
    /// minor versions. Only a running server reports its version for certain.
    /// </summary>
    public static ServerVersion? FromImage(string image)
    {
        if (image.Split('@')[0].Split('/')[^1].Split(':') is not [("redis" or "valkey") and var product, var tag])
        {
            return null;
        }

        var isValkey = product == "valkey";
        return Parse(isValkey, tag)
            ?? (MajorOnly().Match(tag) is { Success: true } major ? LastOf(isValkey, Number(major)) : null);
    }

    /// <summary>
    /// Whether this version can replicate the other, or take over its volume. An older server may be unable to read the
    /// dump of a newer one, or may not know all its commands: a replica skips those and still reports being in sync.
    /// </summary>
    public bool CanReplicate(ServerVersion other) =>
        (IsValkey == other.IsValkey || (other.Major, other.Minor).CompareTo(LastShared) <= 0)
        && (Major, Minor).CompareTo((other.Major, other.Minor)) >= 0;

    public override string ToString() => $"{(IsValkey ? "Valkey" : "Redis")} {Major}.{Minor}";

    static ServerVersion? Parse(bool isValkey, string text) => Numbers().Match(text) is { Success: true } match
        ? new ServerVersion(isValkey, Number(match.Groups[1]), Number(match.Groups[2]))
        : null;

    static int Number(Group digits) => int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);

    /// <summary>Returns the final minor version of a major version; null if it may still get new ones.</summary>
    static ServerVersion? LastOf(bool isValkey, int major) => (isValkey, major) switch
    {
        (false, 5) => new(isValkey, major, 0),
        (false, 6) => new(isValkey, major, 2),
        (false, 7) => new(isValkey, major, 4),
        (true, 7) => new(isValkey, major, 2),
        (true, 8) => new(isValkey, major, 1),
        _ => null,
    };

    [GeneratedRegex(@"\A(\d{1,4})\.(\d{1,4})")]
    private static partial Regex Numbers();

    [GeneratedRegex(@"\A\d{1,4}(?![\d.])")]
    private static partial Regex MajorOnly();
}
