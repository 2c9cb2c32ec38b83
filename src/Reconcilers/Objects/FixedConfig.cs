namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Directives that servers read only when they start. They are in the pod template, so that a change of them replaces
/// the pods.
/// </summary>
public static class FixedConfig
{
    const string ByDefault = "# by default: ";

    /// <summary>Reads the start-only directives from a pod template.</summary>
    public static IReadOnlyList<FixedDirective> Parse(V1PodTemplateSpec? template)
    {
        var environment = template is null ? null : PodTemplates.RedisOf(template)?.Env;
        var variable = environment?.FirstOrDefault(variable => variable.Name == PodTemplates.FixedConfigVariable);
        var text = (variable?.Value ?? "").Replace("$$", "$", StringComparison.Ordinal);
        return [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(ParseLine)];
    }

    /// <summary>Formats the directives as sorted lines for the pod template.</summary>
    /// <param name="directives">Names and values. A null value restores the server's default.</param>
    /// <param name="existing">
    /// The current template's directives. An equivalent line keeps its text, as new text would replace the pods.
    /// </param>
    public static string Write(
        IEnumerable<(string Name, string? Value)> directives, IReadOnlyList<FixedDirective> existing)
    {
        var lines = from directive in directives
                    let same = existing.FirstOrDefault(line => (line.Name, line.Value) == directive)
                    select same?.Line ?? WriteLine(directive.Name, directive.Value);
        return string.Join('\n', lines.Order(StringComparer.Ordinal));
    }

    /// <summary>
    /// Escapes the lines for an environment variable, as the kubelet expands $(NAME) and turns $$ into $.
    /// </summary>
    public static string ForKubelet(string lines) => string.Concat(lines.Select((letter, at) =>
        letter == '$' && lines.ElementAtOrDefault(at + 1) is '$' or '(' ? "$$" : letter.ToString()));

    static string WriteLine(string name, string? value) =>
        value is null ? ByDefault + name : $"{name} {ConfigSyntax.Write(name, value)}";

    static FixedDirective ParseLine(string line) =>
        line.StartsWith(ByDefault, StringComparison.Ordinal) ? new FixedDirective(line[ByDefault.Length..], null, line)
        : line.Split(' ', 2) is [var name, var text] ? new FixedDirective(name, ConfigSyntax.Read(name, text), line)
        : new FixedDirective(line, "", line);
}

/// <summary>A start-only directive in a pod template.</summary>
/// <param name="Value">The value; null if the directive was once set, and the server's default applies again.</param>
/// <param name="Line">The line in the template.</param>
public sealed record FixedDirective(string Name, string? Value, string Line);
