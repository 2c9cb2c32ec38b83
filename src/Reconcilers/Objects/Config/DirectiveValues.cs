namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Compares directive values with what CONFIG GET reports, which is often normalized: <c>100mb</c> is 104857600.
/// </summary>
public static class DirectiveValues
{
    const string KeyspaceEvents = "notify-keyspace-events";

    /// <summary>What the letter A stands for in <see cref="KeyspaceEvents"/>.</summary>
    const string AllEvents = "g$lshzxetd";

    static readonly (string Suffix, long Factor)[] Units =
    [
        ("kb", 1L << 10),
        ("mb", 1L << 20),
        ("gb", 1L << 30),
        ("k", 1000),
        ("m", 1000_000),
        ("g", 1000_000_000),
        ("b", 1),
    ];

    /// <summary>
    /// Whether a server's reported value equals this one. False for synonyms that only the server knows, such as yes
    /// and relative for <c>oom-score-adj</c>. For those, the reported form is recorded when set
    /// (<c>DirectiveAnnotation.Reported</c>).
    /// </summary>
    public static bool AreEqual(string name, string value, string reportedValue)
    {
        if (value == reportedValue)
        {
            return true;
        }

        if (name == KeyspaceEvents)
        {
            return Events(value).SetEquals(Events(reportedValue));
        }

        if (!ConfigSyntax.IsList(name))
        {
            return IsSameNumber(value, reportedValue);
        }

        var wanted = ConfigSyntax.Read(name, value).Split(' ');
        var reported = ConfigSyntax.Read(name, reportedValue).Split(' ');
        return wanted.Length == reported.Length && wanted.Zip(reported).All(pair =>
            pair.First.Equals(pair.Second, StringComparison.OrdinalIgnoreCase)
            || IsSameNumber(pair.First, pair.Second));
    }

    /// <summary>An amount such as <c>100mb</c>, in bytes; null for any other text.</summary>
    public static long? ParseBytes(string text)
    {
        var lower = text.ToLowerInvariant();
        var (suffix, factor) = Units.FirstOrDefault(
            unit => lower.EndsWith(unit.Suffix, StringComparison.Ordinal),
            defaultValue: ("", 1));
        var digits = lower[..^suffix.Length];
        return long.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && Math.Abs((decimal)number) * factor <= long.MaxValue
                ? number * factor
                : null;
    }

    static bool IsSameNumber(string one, string other) => ParseBytes(one) is { } amount
        ? amount == ParseBytes(other)
        : ParseDecimal(one) is { } fraction && fraction == ParseDecimal(other);

    /// <summary>Parses a decimal number, as the digits that a server reports for 99.9 depend on its CPU.</summary>
    static double? ParseDecimal(string text)
    {
        const NumberStyles Style = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;
        return double.TryParse(text, Style, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    static SortedSet<char> Events(string letters) => [.. letters.Replace("A", AllEvents, StringComparison.Ordinal)];
}
