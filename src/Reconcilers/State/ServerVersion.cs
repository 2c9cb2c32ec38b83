using System.Text.RegularExpressions;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// The product and version of a server: whether the operator supports it, and which masters it can follow.
/// </summary>
public sealed partial record ServerVersion(bool IsValkey, int Major, int Minor)
{
    /// <summary>The last version before Valkey forked. Both products read what it and older versions write.</summary>
    static readonly (int, int) LastShared = (7, 2);

    /// <summary>Redis 7.0 to 8.x and Valkey 7.2 to 9.</summary>
    public bool IsSupported => IsValkey ? Major is 8 or 9 || (Major == 7 && Minor >= 2) : Major is 7 or 8;

    /// <summary>The version that a server reports.</summary>
    public static ServerVersion? Of(RedisInfo info) => Parse(info.IsValkey, info.ValkeyVersion ?? info.RedisVersion);

    /// <summary>
    /// The version that an image's name promises. Null if it does not say enough, like <c>redis:8</c>, which still gets
    /// new minor versions. Only a running server knows for certain.
    /// </summary>
    public static ServerVersion? Expect(string image)
    {
        if (image.Split('@')[0].Split('/')[^1].Split(':') is not [("redis" or "valkey") and var product, var tag])
        {
            return null;
        }

        var isValkey = product == "valkey";
        return Parse(isValkey, tag)
            ?? (MajorAlone().Match(tag) is { Success: true } major ? LastOf(isValkey, Number(major)) : null);
    }

    /// <summary>
    /// Whether it can be a replica of the other one, or take over its volume. An older server may not be able to read
    /// the dump of a newer one, nor know all of its commands: a replica skips those and still reports that it is in
    /// sync.
    /// </summary>
    public bool CanFollow(ServerVersion other) =>
        (IsValkey == other.IsValkey || (other.Major, other.Minor).CompareTo(LastShared) <= 0)
        && (Major, Minor).CompareTo((other.Major, other.Minor)) >= 0;

    public override string ToString() => $"{(IsValkey ? "Valkey" : "Redis")} {Major}.{Minor}";

    static ServerVersion? Parse(bool isValkey, string text) => Numbers().Match(text) is { Success: true } match
        ? new ServerVersion(isValkey, Number(match.Groups[1]), Number(match.Groups[2]))
        : null;

    static int Number(Group digits) => int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);

    /// <summary>The last minor version of a major one that gets no new ones any more.</summary>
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
    private static partial Regex MajorAlone();
}
