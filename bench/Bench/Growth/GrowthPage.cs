using System.Globalization;
using System.Text;

namespace Slotwise.Bench.Growth;

/// <summary>One section of docs/benchmarks.md, and its plot.</summary>
static class GrowthPage
{
    const string Heading = "## How the cost of moves grows";
    const string Plot = "scaling-cost.svg";

    public static void Write(IReadOnlyList<GrowthSeries> series)
    {
        var docs = FindDocs();
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture, $"""
            {Heading}

            `make bench NAME=growth` writes this section. Slotwise moves slots between masters of Redis 7.0 without replicas, and `redis-cli --cluster reshard` moves them back.

            All processes share {Environment.ProcessorCount} cores. Each figure is one run.

            ![The same figures as curves]({Plot})
            """);
        foreach (var one in series)
        {
            text.AppendLine().AppendLine(CultureInfo.InvariantCulture, $"### By {one.Unit}: {one.Title}").AppendLine();
            text.AppendLine(CultureInfo.InvariantCulture, $"| {one.Unit} | slotwise | redis-cli | times faster |").AppendLine("|---:|---:|---:|---:|");
            foreach (var point in one.Points)
            {
                text.AppendLine(CultureInfo.InvariantCulture, $"| {point.Size:N0} | {point.Ours:0.000} s | {point.Peer:0.000} s | {point.Peer / point.Ours:0.0} |");
            }
        }

        var page = Path.Combine(docs, "benchmarks.md");
        File.WriteAllText(page, WithSection(File.ReadAllText(page), text.ToString()));
        File.WriteAllText(Path.Combine(docs, Plot), GrowthPlot.Draw(series));
        Console.WriteLine($"written to {page}");
    }

    /// <summary>A page that lacks the section gets it at its end, so that no measurement is lost.</summary>
    static string WithSection(string page, string section)
    {
        var start = page.IndexOf(Heading, StringComparison.Ordinal);
        if (start < 0)
        {
            return $"{page}\n{section}";
        }

        var end = page.IndexOf("\n## ", start, StringComparison.Ordinal);
        var rest = end < 0 ? "" : page[end..];
        return $"{page[..start]}{section}{rest}";
    }

    static string FindDocs()
    {
        for (var directory = AppContext.BaseDirectory; directory is not null; directory = Path.GetDirectoryName(directory))
        {
            if (File.Exists(Path.Combine(directory, "docs", "architecture.md")))
            {
                return Path.Combine(directory, "docs");
            }
        }

        throw new InvalidOperationException($"docs/ is not above {AppContext.BaseDirectory}: run the benchmarks from a checkout");
    }
}
