using System.Text.Json.Serialization;
using Slotwise.Data.Keys;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Keys;

/// <summary>The output of <c>slotwise keys</c>, as text or JSON.</summary>
/// <param name="Source">The cluster, or the id of the backup.</param>
/// <param name="Method">How the figures were found, and how exact they are.</param>
sealed record KeysReport(
    string Source,
    bool Exact,
    string Method,
    PrefixFigures Total,
    IReadOnlyList<PrefixFigures> Prefixes,
    IReadOnlyList<KeyFigures> Largest,
    IReadOnlyList<string> Gaps)
{
    public static KeysReport OfBackup(string id, SizeTally tally) => Of(
        id, tally, "Read every key of the backup. Sizes are those of names and values; servers need more.", gaps: []);

    public static KeysReport OfServers(string cluster, KeySurvey survey, IReadOnlyList<string> gaps)
    {
        var sources = string.Join(" and ", survey.Sources.CountBy(server => server.IsMaster)
            .OrderBy(role => role.Key)
            .Select(role => Plural.Of(role.Value, role.Key ? "master" : "replica")));
        var method = survey.Sources is [] ? "No server reported its keys."
            : survey.Tally.Total.Variance == 0
                ? $"Measured every key, on {sources}. Servers estimate the size of large collections."
            : $"Estimated from {survey.Measured:N0} keys, on {sources}. A size is within its margin 19 times in 20, "
                + "but a sample misses rare large keys: --all or --backup finds them. The servers use "
                + $"{ByteText.Of(survey.Memory)} for keys and their tables.";
        return Of(cluster, survey.Tally, method, gaps);
    }

    public string Write(int width)
    {
        string[] parts =
        [
            TextLayout.Wrap(
                $"{Source}: {Plural.WithSeparators(Total.Keys, "key")}, {ByteText.Of(Total.Bytes)}, "
                + $"{Columns.Percent(Total.WithoutTtl)} without a TTL\n{Method}\n"
                + string.Concat(Gaps.Select(gap => $"Missing: {gap}\n")),
                width),
            Prefixes is [] && Total.Keys > 0 ? "No prefix has a hundredth of the size.\n" : "",
            Columns.Write(
                Shown(["PREFIX", ">KEYS", ">SIZE", ">SHARE", ">NO TTL", ">MARGIN"]), Prefixes.Select(Row), width),
            Columns.Write(["LARGEST KEY", "TYPE", ">SIZE", ">TTL"], Largest.Select(Row), width),
        ];
        return string.Join('\n', parts.Where(part => part != ""));
    }

    static KeysReport Of(string source, SizeTally tally, string method, IReadOnlyList<string> gaps) => new(
        source,
        tally.Total.Variance == 0 && gaps is [],
        method,
        Of([], tally.Total),
        tally.FindPrefixes().ConvertAll(one => Of(one.Prefix, one.Sum)),
        [.. tally.Largest.Select(key => new KeyFigures(KeyName.Of(key.Name), key.Type, key.Bytes, key.Expires))],
        gaps);

    static PrefixFigures Of(byte[] prefix, KeySum sum) => new(
        KeyName.Of(prefix),
        (long)Math.Round(sum.Keys),
        (long)sum.Bytes,
        (long)sum.Margin,
        sum.Keys > 0 ? sum.WithoutTtl / sum.Keys : 0);

    static string[] Row(KeyFigures key) =>
        [key.Key, key.Type ?? "-", ByteText.Of(key.Bytes), key.Expires ? "yes" : "no"];

    string[] Row(PrefixFigures prefix) => Shown(
    [
        $"{prefix.Prefix}*",
        $"{prefix.Keys:N0}",
        ByteText.Of(prefix.Bytes),
        Columns.Percent((double)prefix.Bytes / Total.Bytes),
        Columns.Percent(prefix.WithoutTtl),
        $"±{Math.Ceiling(100.0 * prefix.MarginBytes / prefix.Bytes)}%",
    ]);

    string[] Shown(string[] cells) => Total.MarginBytes > 0 ? cells : cells[..^1];
}

/// <param name="WithoutTtl">A share of the keys, 0 to 1.</param>
sealed record PrefixFigures(string Prefix, long Keys, long Bytes, long MarginBytes, double WithoutTtl);

sealed record KeyFigures(string Key, string? Type, long Bytes, bool Expires);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(KeysReport))]
sealed partial class KeysJson : JsonSerializerContext;
