namespace Slotwise.Redis;

/// <summary>Formats counts, such as <c>1 key</c> and <c>2 slots are</c>. The default plural adds an s.</summary>
public static class Plural
{
    public static string Of(long count, string one, string? many = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {Word(count, one, many)}");

    /// <summary>Formats the count with thousands separators.</summary>
    public static string WithSeparators(long count, string one, string? many = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {Word(count, one, many)}");

    public static string Word(long count, string one, string? many = null) => count == 1 ? one : many ?? one + "s";
}
