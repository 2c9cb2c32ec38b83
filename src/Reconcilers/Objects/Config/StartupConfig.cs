namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Directives that servers read only when they start. They are in the pod template, so that a change of them replaces
/// the pods.
/// </summary>
public static class StartupConfig
{
    const string DefaultPrefix = "# by default: ";

    /// <summary>Reads the start-only directives from a pod template.</summary>
    public static IReadOnlyList<StartupDirective> Parse(V1PodTemplateSpec? template)
    {
        var environment = template is null ? null : PodTemplates.RedisOf(template)?.Env;
        var variable = environment?.FirstOrDefault(variable => variable.Name == PodTemplates.StartupConfigVariable);
        var text = (variable?.Value ?? "").Replace("$$", "$", StringComparison.Ordinal);
        return [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(ParseLine)];
    }

    /// <summary>Formats the directives as sorted lines for the pod template.</summary>
    /// <param name="directives">Names and values. A null value restores the server's default.</param>
    /// <param name="existing">
    /// The current template's directives. An equivalent line keeps its text, as new text would replace the pods.
    /// </param>
    public static string Write(
        IEnumerable<(string Name, string? Value)> directives, IReadOnlyList<StartupDirective> existing)
    {
        var lines = from directive in directives
                    let same = existing.FirstOrDefault(line => (line.Name, line.Value) == directive)
                    select same?.Line ?? WriteLine(directive.Name, directive.Value);
        return string.Join('\n', lines.Order(StringComparer.Ordinal));
    }

    /// <summary>
    /// Escapes the lines for an environment variable, as the kubelet expands $(NAME) and turns $$ into $.
    /// </summary>
    public static string EscapeForKubelet(string lines) => string.Concat(lines.Select((character, at) =>
        character == '$' && lines.ElementAtOrDefault(at + 1) is '$' or '(' ? "$$" : character.ToString()));

    static string WriteLine(string name, string? value) =>
        value is null ? DefaultPrefix + name : $"{name} {ConfigSyntax.Write(name, value)}";

    static StartupDirective ParseLine(string line) =>
        line.StartsWith(DefaultPrefix, StringComparison.Ordinal)
            ? new StartupDirective(line[DefaultPrefix.Length..], null, line)
        : line.Split(' ', 2) is [var name, var text] ? new StartupDirective(name, ConfigSyntax.Read(name, text), line)
        : new StartupDirective(line, "", line);
}

/// <summary>A start-only directive in a pod template.</summary>
/// <param name="Value">The value; null if the directive was once set, and the server's default applies again.</param>
/// <param name="Line">The line in the template.</param>
public sealed record StartupDirective(string Name, string? Value, string Line);
