using System.Globalization;
using System.Text.RegularExpressions;

namespace Slotwise.Entities.Validation;

/// <summary>
/// Checks the validation attributes on the spec's fields, which also generate the CRD schema. During the build,
/// <c>tools/RangeGenerator</c> adds a <c>Check</c> for each type of the spec. For each attribute, it calls the method
/// here that has the attribute's name.
/// </summary>
static partial class FieldRanges
{
    // .NET's $ also matches before a last line feed, where RE2's does not
    public static bool Matches(string text, string pattern) =>
        Regex.IsMatch(text, $@"{pattern.TrimEnd('$')}\z", RegexOptions.CultureInvariant, TimeSpan.FromSeconds(1));

    static IEnumerable<FieldError> Range(string path, long number, int minimum, int maximum) =>
        number < minimum || number > maximum ? [new(path, Text(number), $"must be {minimum} to {maximum}")] : [];

    static IEnumerable<FieldError> StringLength(string path, object value, int maximumLength, int minimumLength = 0) =>
        Text(value) is var text && (text.Length < minimumLength || text.Length > maximumLength)
            ? [new(path, text, $"must have {minimumLength} to {maximumLength} characters")]
            : [];

    static IEnumerable<FieldError> RegularExpression(string path, object value, string pattern, string errorMessage) =>
        Matches(Text(value), pattern) ? [] : [new(path, Text(value), errorMessage)];

    static IEnumerable<FieldError> MaxEntries<T>(string path, IReadOnlyCollection<T> entries, int count) =>
        entries.Count > count ? [new(path, $"{entries.Count} entries", $"must have at most {count} entries")] : [];

    static IEnumerable<FieldError> MapValues(string path, IReadOnlyDictionary<string, IntOrString> values, int maximumLength, string pattern) =>
        values.Where(value => value.Value.ToString().Length > maximumLength || !Matches(value.Value.ToString(), pattern))
            .OrderBy(value => value.Key, StringComparer.Ordinal)
            .Select(value => new FieldError($"{path}.{value.Key}", "set", $"must have at most {maximumLength} characters on one line"));

    static string Text(object value) => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
}
