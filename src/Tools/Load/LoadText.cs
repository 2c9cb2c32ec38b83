namespace Slotwise.Tools.Load;

static class LoadText
{
    /// <summary>Formats a load test's progress as one line, for a log.</summary>
    public static string Line(LoadProgress progress)
    {
        var report = progress.Report;
        return $"{report.Seconds,7:0.0} s  {progress.Phase}: {report.Acknowledged:N0} acknowledged, {report.Lost:N0} "
            + $"lost, {report.Wrong:N0} wrong, {Plural.WithSeparators(report.ErrorCount, "error")}, "
            + $"gap {LongestGap(report)}";
    }

    public static IReadOnlyList<(string Name, string Value)> Rows(LedgerReport report)
    {
        List<(string, string)> rows =
        [
            ("acknowledged", $"{Plural.WithSeparators(report.Acknowledged, "write")} in {report.Seconds:0.0} s "
                + $"({report.Acknowledged / Math.Max(report.Seconds, 0.001):N0}/s), "
                + $"{Plural.WithSeparators(report.Checked, "value")} read back"),
            ("lost", Number(report.Lost)),
            ("wrong", Number(report.Wrong)),
            ("errors", report.ErrorCount == 0 ? "0" : string.Join(", ", report.Errors.Select(error => $"{Number(error.Value)} {error.Key}"))),
            ("redirects", Number(report.Redirects)),
            ("latency", $"p50 {report.P50Milliseconds:0.00} ms, p99 {report.P99Milliseconds:0.0} ms, max {report.MaxMilliseconds:0.0} ms"),
            ("longest gap", report.LongestGapMilliseconds.Count == 0
                ? "-"
                : string.Join(", ", report.LongestGapMilliseconds.OrderBy(gap => gap.Key.Length).Select(gap => $"shard {gap.Key} {Seconds(gap.Value)}"))),
        ];
        Add("uncertain", report.Uncertain, "write", "got no answer");
        Add("late", report.Late, "write", "without an answer took effect after later ones");
        Add("stale", report.Stale, "value", "had not arrived on the replica that was asked");
        Add("unchecked", report.Unchecked, "value", "could not be read back");
        if (report.PubSub is { } messages)
        {
            rows.Add(
                ("messages", $"{messages.Published:N0} published, {messages.Delivered:N0} delivered, "
                    + $"{messages.Received:N0} received, {messages.Missed:N0} missed"));
            Add("renewed", messages.Interruptions, "subscription", "after an interruption");
        }

        return rows;

        void Add(string name, long count, string noun, string what)
        {
            if (count > 0)
            {
                rows.Add((name, $"{Plural.WithSeparators(count, noun)} {what}"));
            }
        }
    }

    /// <summary>Formats a load test's final report: its counts, first errors, and first lost or wrong values.</summary>
    public static string Full(LedgerReport report) =>
        string.Concat(Rows(report)
            .Select(row => TextLayout.Wrap($"{row.Name,-13}{row.Value}\n", TextLayout.DefaultWidth))
            .Concat(report.FirstErrors.Select(error => $"  {error.Key} {error.Value}\n"))
            .Concat(report.Findings.Select(finding => $"  {finding}\n")));

    /// <summary>Summarizes in one line whether any write was lost, wrong or unreadable.</summary>
    public static string Verdict(LedgerReport report) => report.IsClean
        ? "every acknowledged write is there"
        : $"{Plural.WithSeparators(report.Lost, "acknowledged write is", "acknowledged writes are")} lost, "
            + $"{Plural.WithSeparators(report.Wrong, "value is", "values are")} wrong, "
            + $"{report.Unchecked:N0} could not be read back";

    static string LongestGap(LedgerReport report)
    {
        var longest = report.LongestGapMilliseconds.OrderByDescending(gap => gap.Value).FirstOrDefault();
        return longest.Key is null ? "-" : Seconds(longest.Value);
    }

    static string Seconds(double milliseconds) => $"{milliseconds / 1000:0.00} s";

    static string Number(long value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
