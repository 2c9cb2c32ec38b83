using System.Text.RegularExpressions;

namespace Slotwise.Redis;

/// <summary>
/// The settings on which the effect of a replicated command depends: encodings, and the defaults of modules. As a text,
/// each line has a name and its value.
/// </summary>
public static partial class ReplaySettings
{
    static readonly string[] OfEncodings =
    [
        "hash-max-listpack-*", "set-max-*", "zset-max-listpack-*", "list-max-listpack-size", "list-compress-depth",
        "stream-node-max-*", "stream-idmp-*", "hll-sparse-max-bytes", "array-*",
    ];

    static readonly string[] OfKnownModules = ["ts-*", "bf-*", "cf-*", "bf.*"];

    /// <summary>Other modules have their name and a dot before each setting.</summary>
    public static RedisCommand<IReadOnlyDictionary<string, string>> Ask { get; } =
        ServerCommands.ConfigGet([.. OfEncodings, .. OfKnownModules, "*.*"]);

    public static string Write(IEnumerable<KeyValuePair<string, string>> settings) => string.Join(
        '\n',
        settings.Where(one => Counts(one.Key, one.Value))
            .OrderBy(one => one.Key, StringComparer.Ordinal)
            .Select(one => $"{one.Key} {one.Value}"));

    /// <summary>Anybody who can write to a store can change the text, so it is filtered again.</summary>
    public static IEnumerable<(string Name, string Value)> Read(string text) =>
        from line in text.Split('\n')
        let parts = line.Split(' ', 2)
        where parts is [_, _] && Counts(parts[0], parts[1])
        select (parts[0], parts[1]);

    public static bool IsOfModule(string name) => !FitsAny(OfEncodings, name);

    /// <summary>A history's notes are not encrypted, and the text of an unknown module may be a password.</summary>
    static bool Counts(string name, string value) => Name().IsMatch(name) && !OfProcess().IsMatch(name)
        && (FitsAny(OfEncodings, name) || FitsAny(OfKnownModules, name)
            ? PlainText().IsMatch(value)
            : name.Contains('.', StringComparison.Ordinal) && NumberOrSwitch().IsMatch(value));

    static bool FitsAny(string[] patterns, string name) => Array.Exists(patterns, pattern =>
        pattern is [.. var start, '*'] ? name.StartsWith(start, StringComparison.Ordinal) : name == pattern);

    [GeneratedRegex(@"^[A-Za-z0-9._-]{1,100}\z")]
    private static partial Regex Name();

    /// <summary>These change no key.</summary>
    [GeneratedRegex(@"thread|^search\.|^lua\.|^ts-libmr|^ts-topology")]
    private static partial Regex OfProcess();

    [GeneratedRegex(@"^[A-Za-z0-9 :;,._-]{0,500}\z")]
    private static partial Regex PlainText();

    [GeneratedRegex(@"^(yes|no|-?[0-9]{1,20}(\.[0-9]{1,20})?)\z")]
    private static partial Regex NumberOrSwitch();
}
