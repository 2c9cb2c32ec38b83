using System.Text.RegularExpressions;

namespace Slotwise.EndToEnd.Manual;

/// <summary>One command of a page.</summary>
/// <param name="Shown">The output that the page shows; null or empty for none.</param>
sealed record PageStep(string Command, int ExitCode = 0, Capture? Shown = null);

/// <summary>Reads the commands of a page of the manual. CONTRIBUTING.md describes the form.</summary>
static partial class Page
{
    public static List<PageStep> StepsOf(string text)
    {
        var swaps = Swap().Matches(text);
        return
        [
            .. from part in Part().Matches(text)
               from step in StepsIn(text, part)
               let command = swaps.Aggregate(
                   step.Command, (line, swap) => line.Replace(swap.Groups[1].Value, swap.Groups[2].Value))
               select step with { Command = command },
        ];
    }

    /// <summary>Words with digits may differ, and so may spacing. Three dots stand for any text.</summary>
    public static bool Shows(string shown, string real)
    {
        var pieces = shown.Split("...").Select(piece => Regex.Escape(Blur(piece)));
        return Regex.IsMatch(Blur(real), $"^{string.Join(".*", pieces)}$");

        static string Blur(string text) => Regex.Replace(Figure().Replace(text, "0"), @"\s+", " ").Trim();
    }

    static IEnumerable<PageStep> StepsIn(string text, Match part)
    {
        var (hidden, file, body) = (part.Groups["hidden"], part.Groups["file"], part.Groups["body"]);
        if (hidden.Success || file.Success)
        {
            yield return new(hidden.Success ? hidden.Value : $"cat > {file} <<'END OF FILE'\n{body}END OF FILE");
            yield break;
        }

        for (var line = Prompt().Match(text, body.Index, body.Length); line.Success; line = line.NextMatch())
        {
            var code = Regex.Match(line.Groups[1].Value, @"# exit code (\d+)$");
            yield return new(
                line.Groups[1].Value, code.Success ? int.Parse(code.Groups[1].Value, null) : 0, line.Groups[2]);
        }
    }

    [GeneratedRegex("""(?ms)^<!-- test: (?<hidden>.*?) -->|^```(console|\w+ title="(?<file>.*?)")\n(?<body>.*?)^```""")]
    private static partial Regex Part();

    [GeneratedRegex(@"(?m)^\$ ((?:.*\\\n)*.*)\n((?:(?!\$ ).*\n)*)")]
    private static partial Regex Prompt();

    [GeneratedRegex("<!-- replace: (.*?) => (.*?) -->")]
    private static partial Regex Swap();

    [GeneratedRegex(@"[\w.,:/-]*\d[\w.,:/-]*( ([KMG]i)?B\b| m?s\b)?")]
    private static partial Regex Figure();
}
