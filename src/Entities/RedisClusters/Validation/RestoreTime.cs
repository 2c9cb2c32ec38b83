using System.Globalization;

namespace Slotwise.Entities.Validation;

/// <summary>Parses the target time of a point-in-time restore.</summary>
public static class RestoreTime
{
    public const string Latest = "latest";

    /// <summary>The last format is that of the operator's messages, after spaces are replaced with T.</summary>
    static readonly string[] Formats =
        ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", "yyyy-MM-dd'T'HH:mm:ss'TUTC'"];

    /// <summary>Returns null for <see cref="Latest"/> and for an invalid time.</summary>
    public static DateTimeOffset? Parse(string text) => DateTimeOffset.TryParseExact(
        text.Replace(' ', 'T'), Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time.ToUniversalTime()
        : null;

    /// <summary>Returns the error and its fix; null if the time is valid.</summary>
    public static string? FindError(string text) => text == Latest || Parse(text) is not null ? null
        : Parse($"{text}Z") is not null ? $"has no time zone: write {text}Z for UTC, or add an offset such as +01:00"
        : $"is no time: write it as 2027-01-12T09:41:07Z or 2027-01-12T10:41:07+01:00, or write {Latest}";
}
