namespace Slotwise.Tools.CommandLine;

/// <summary>Formats tables of numbers with one line per row. Long names are shortened in the middle.</summary>
static class Columns
{
    const string Gap = "  ";

    /// <summary>Returns the table, or an empty string if it has no rows.</summary>
    /// <param name="headings">A leading <c>&gt;</c> marks a numeric column.</param>
    public static string Write(string[] headings, IEnumerable<string[]> body, int width)
    {
        List<string[]> rows = [Array.ConvertAll(headings, heading => heading.TrimStart('>')), .. body];
        var widths = headings.Select((_, column) => rows.Max(row => row[column].Length)).ToArray();
        var names = Enumerable.Range(0, headings.Length).Where(column => headings[column][0] != '>').ToList();
        while (widths.Sum() + (Gap.Length * (widths.Length - 1)) > width
            && names.MaxBy(column => widths[column]) is var widest
            && widths[widest] > 8)
        {
            widths[widest]--;
        }

        return rows.Count == 1 ? "" : string.Concat(rows.Select(row => Line(row).TrimEnd() + "\n"));

        string Line(string[] row) => string.Join(Gap, row.Select((cell, column) =>
            names.Contains(column) ? Fit(cell, widths[column]) : cell.PadLeft(widths[column])));
    }

    public static string Percent(double? share) => share is null ? "-" : $"{100 * share:0}%";

    static string Fit(string name, int width) =>
        name.Length <= width ? name.PadRight(width) : $"{name[..(width / 2)]}…{name[^((width - 1) / 2)..]}";
}
