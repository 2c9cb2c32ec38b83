using System.Text.RegularExpressions;

namespace Slotwise.Tools.CommandLine;

/// <summary>
/// Adds the user's <c>--kubeconfig</c> and <c>--context</c> to the commands that a message suggests, so that a pasted
/// command reaches the same API server. It edits the finished text, because the operator writes many of the messages.
/// </summary>
static partial class CommandHints
{
    /// <summary>The kubeconfig options on the command line of this process, with their values.</summary>
    public static IReadOnlyList<string> GivenOptions { get; set; } = [];

    public static string AddContext(string message) => AddContext(message, GivenOptions);

    public static string AddContext(string message, IReadOnlyList<string> options) =>
        Scope().Replace(message, scope => scope.Groups["key"].Success
            ? scope.Value
            : string.Join(' ', [scope.Value, .. options.Select(Quote)]));

    static string Quote(string word) => word.All(one => char.IsAsciiLetterOrDigit(one) || "-_./:=@".Contains(one))
        ? word
        : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>
    /// Matches the part of a command that the options follow: its namespace option, or the start of a kubectl command
    /// that changes a cluster-scoped object. The group <c>key</c> skips the quoted key name in a Redis command.
    /// </summary>
    [GeneratedRegex(
        """
        (?<=\b(kubectl|slotwise)\s.*\s) (-n\s+[a-z0-9-]+ | -A\b | --all-namespaces)
        | \bkubectl\s+(apply(?=\s+-f) | taint\s+nodes | annotate\s+storageclass)
        | \s--\s[A-Z0-9\s]+(?<key>'[^']*')
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Scope();
}
