using System.Globalization;

namespace Slotwise.Kubernetes.Stored;

/// <summary>Common converters between typed values and the strings that store them, as in annotations.</summary>
public static class Codecs
{
    /// <summary>For strings that are only compared or passed on: hashes, IDs, files and messages.</summary>
    public static readonly Codec<string> Text = new(text => text, text => text);

    public static readonly Codec<int?> Count = new(
        text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null,
        count => count?.ToString(CultureInfo.InvariantCulture));

    /// <summary>A time with full precision and its UTC offset.</summary>
    public static readonly Codec<DateTimeOffset?> Time = new(ParseTime, time => $"{time:O}");

    /// <summary>In whole seconds of UTC.</summary>
    public static readonly Codec<DateTimeOffset?> RoundedTime = new(ParseTime, time => $"{time?.UtcDateTime:s}Z");

    public static readonly Codec<(string, string)?> TwoWords = new(
        text => text.Split(' ') is [var first, var second] ? (first, second) : null,
        words => $"{words?.Item1} {words?.Item2}");

    /// <summary>A flag that is true if the annotation is present, whatever its value.</summary>
    public static Codec<bool> Flag(string text) => new(_ => true, isSet => isSet ? text : null);

    /// <summary>Creates a string converter for a type that is stored as its <c>ToString</c> text.</summary>
    public static Codec<T> Of<T>(Func<string, T?> parse)
        where T : class => new(parse, value => value.ToString());

    /// <summary>A separated list. Items that cannot be parsed are skipped.</summary>
    public static Codec<IReadOnlyList<T>> List<T>(string separator, Codec<T> item) => new(
        text => [.. text.Split(separator).Select(item.Parse).OfType<T>()],
        items => string.Join(separator, items.Select(item.Format)));

    /// <summary>Each item ends with a line break. An empty list is not stored.</summary>
    public static Codec<IReadOnlyList<T>> Lines<T>(Func<string, T?> parse, Func<T, string> format) => new(
        text => [.. text.Split('\n').Select(parse).OfType<T>()],
        items => items.Count == 0 ? null : string.Concat(items.Select(item => $"{format(item)}\n")));

    static DateTimeOffset? ParseTime(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;
}
