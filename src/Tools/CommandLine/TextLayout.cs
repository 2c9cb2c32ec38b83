using System.Text.RegularExpressions;

namespace Slotwise.Tools.CommandLine;

/// <summary>Fits tables and prose into a width. Names, ids and commands to copy are never broken.</summary>
static partial class TextLayout
{
    public const int DefaultWidth = 80;

    const string Gap = "  ";

    /// <summary>The terminal's width, or null for a pipe or file, where scripts expect unwrapped lines.</summary>
    public static int? TerminalWidth => Console.IsOutputRedirected ? null : WindowWidth;

    public static int? ErrorWidth => Console.IsErrorRedirected ? null : WindowWidth;

    static int WindowWidth => Console.WindowWidth is > 0 and var width ? width : DefaultWidth;

    public static string Fit(string text) => Wrap(text, TerminalWidth);

    /// <summary>Wraps long lines. Continuation lines are indented past any leading label or number.</summary>
    public static string Wrap(string text, int? width) => width is { } max
        ? string.Join('\n', text.Split('\n').Select(line => line.Length > max ? WrapLine(line, max) : line))
        : text;

    /// <summary>Aligns rows with equally many cells. To fit, it wraps the columns that can shrink most.</summary>
    public static string Table(IReadOnlyList<IReadOnlyList<string>> rows, int? width)
    {
        var columns = Enumerable.Range(0, rows[0].Count).ToList();
        var widths = columns.ConvertAll(column => rows.Max(row => row[column].Length));
        var minWidths =
            columns.ConvertAll(column => rows.SelectMany(row => Lines(row[column], 0)).Max(one => one.Length));
        if (minWidths.Sum() + (Gap.Length * (columns.Count - 1)) > width && columns.Count > 1)
        {
            return TableBelowNames(rows, width);
        }

        while (widths.Sum() + (Gap.Length * (columns.Count - 1)) > width && !widths.SequenceEqual(minWidths))
        {
            widths[columns.MaxBy(column => widths[column] - minWidths[column])]--;
        }

        var broken = rows.Select(row => columns.ConvertAll(column => Lines(row[column], widths[column]))).ToList();
        var used = columns.ConvertAll(column => broken.SelectMany(row => row[column]).Max(line => line.Length));
        return string.Concat(
            from row in broken
            from line in Enumerable.Range(0, row.Max(cell => cell.Count))
            let cells = row.Select((cell, column) => (cell.ElementAtOrDefault(line) ?? "").PadRight(used[column]))
            select string.Join(Gap, cells).TrimEnd() + "\n");
    }

    /// <summary>Puts each row's first cell on its own line, for a table that wrapping cannot make fit.</summary>
    static string TableBelowNames(IReadOnlyList<IReadOnlyList<string>> rows, int? width)
    {
        var rest = Table([.. rows.Select(row => row.Skip(1).ToList())], width: null).Split('\n');
        return Wrap(string.Concat(rows.Zip(rest, (row, line) => $"{row[0]}\n{Gap}{line}\n")), width);
    }

    static string WrapLine(string line, int width)
    {
        var indent = Label().Match(line).Length;
        return line[..indent] + string.Join("\n" + new string(' ', indent), Lines(line[indent..], width - indent));
    }

    static List<string> Lines(string text, int width)
    {
        List<string> lines = [""];
        foreach (var piece in Piece().Matches(text).Select(match => match.Value))
        {
            if (lines[^1].Length > 0 && lines[^1].Length + piece.Length > width)
            {
                lines.Add(piece.TrimStart());
            }
            else
            {
                lines[^1] += piece;
            }
        }

        return lines;
    }

    [GeneratedRegex(@"^( *\d+\. |CRITICAL |.{0,28}  +)")]
    private static partial Regex Label();

    /// <summary>
    /// Matches an unbreakable unit: a command to the end of its clause, a slot range, a size or a word.
    /// </summary>
    [GeneratedRegex(
        @"\s*(\(?(kubectl|slotwise|redis-cli|helm) (?> '[^']*'|.)*?([,;.)](?= )|(?= \()|$)"
        + @"|[\d-]+,(?=\S*-)|\S+( ([KMGT]i)?B\b\S*)?)")]
    private static partial Regex Piece();
}
