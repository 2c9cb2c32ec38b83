using System.Globalization;

namespace Slotwise.Bench;

/// <summary>Figures beside those of a peer that were measured in the same run.</summary>
static class Report
{
    public static void Header() => Console.WriteLine("name | ours | peer | ratio");

    /// <summary>One line; the ratio says how many times the peer's figure is ours.</summary>
    public static void Line(string name, double ours, double peer, string unit) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name} | {ours:0.###} {unit} | {peer:0.###} {unit} | {peer / ours:0.0}"));

    /// <summary>The same for figures that should be about equal, so the ratio has more digits.</summary>
    public static void Share(string name, double ours, double peer, string unit) => Console.WriteLine(
        FormattableString.Invariant($"{name} | {ours:0} {unit} | {peer:0} {unit} | {peer / ours:0.000}"));

    /// <summary>A figure for which the peer has no counterpart.</summary>
    public static void Alone(string name, double ours, string unit) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{name} | {ours:0.###} {unit} | - | -"));

    /// <summary>What could not be measured here, and why.</summary>
    public static void Missing(string name, string reason) => Console.WriteLine($"{name} | not measured: {reason} | - | -");

    public static TimeSpan Median(List<TimeSpan> values)
    {
        values.Sort();
        return values[values.Count / 2];
    }
}
