using System.Globalization;

namespace Slotwise.Entities.Validation;

/// <summary>The time that a restore goes back to, as users write it.</summary>
public static class RestoreTime
{
    public const string Latest = "latest";

    /// <summary>The last one is that of the operator's messages, with T for each space.</summary>
    static readonly string[] Formats =
        ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", "yyyy-MM-dd'T'HH:mm:ss'TUTC'"];

    /// <summary>Null for <see cref="Latest"/>, and for a text with a mistake.</summary>
    public static DateTimeOffset? Parse(string text) => DateTimeOffset.TryParseExact(
        text.Replace(' ', 'T'), Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time.ToUniversalTime()
        : null;

    /// <summary>What is wrong, with the remedy; null if nothing is.</summary>
    public static string? FindMistake(string text) => text == Latest || Parse(text) is not null ? null
        : Parse($"{text}Z") is not null ? $"has no time zone: write {text}Z for UTC, or add an offset such as +01:00"
        : $"is no time: write it as 2027-01-12T09:41:07Z or 2027-01-12T10:41:07+01:00, or write {Latest}";
}
