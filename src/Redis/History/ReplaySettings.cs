using System.Text.RegularExpressions;

namespace Slotwise.Redis;

/// <summary>
/// The settings that affect the result of a replicated command: encodings and module defaults. They are serialized as
/// one name and value per line.
/// </summary>
public static partial class ReplaySettings
{
    static readonly string[] EncodingPatterns =
    [
        "hash-max-listpack-*", "set-max-*", "zset-max-listpack-*", "list-max-listpack-size", "list-compress-depth",
        "stream-node-max-*", "stream-idmp-*", "hll-sparse-max-bytes", "array-*",
    ];

    static readonly string[] ModulePatterns = ["ts-*", "bf-*", "cf-*", "bf.*"];

    /// <summary>
    /// Reads the settings that a replay of archived writes must match: encodings and module defaults. The pattern
    /// <c>*.*</c> finds those of other modules, which are prefixed with the module's name and a dot.
    /// </summary>
    public static RedisCommand<IReadOnlyDictionary<string, string>> Query { get; } =
        ServerCommands.ConfigGet([.. EncodingPatterns, .. ModulePatterns, "*.*"]);

    public static string Write(IEnumerable<KeyValuePair<string, string>> settings) => string.Join(
        '\n',
        settings.Where(one => ShouldStore(one.Key, one.Value))
            .OrderBy(one => one.Key, StringComparer.Ordinal)
            .Select(one => $"{one.Key} {one.Value}"));

    /// <summary>
    /// Parses the Redis settings that were saved for a point-in-time restore. It filters them again, as anyone who can
    /// write to the backup store can edit them.
    /// </summary>
    public static IEnumerable<(string Name, string Value)> Read(string text) =>
        from line in text.Split('\n')
        let parts = line.Split(' ', 2)
        where parts is [_, _] && ShouldStore(parts[0], parts[1])
        select (parts[0], parts[1]);

    public static bool IsModuleSetting(string name) => !MatchesAny(EncodingPatterns, name);

    /// <summary>
    /// Whether a Redis setting may be saved with the archived writes. That metadata is unencrypted, so an unknown
    /// module's setting must be a number or a switch: a string may be a password.
    /// </summary>
    static bool ShouldStore(string name, string value) => Name().IsMatch(name) && !ProcessSetting().IsMatch(name)
        && (MatchesAny(EncodingPatterns, name) || MatchesAny(ModulePatterns, name)
            ? PlainText().IsMatch(value)
            : name.Contains('.', StringComparison.Ordinal) && NumberOrSwitch().IsMatch(value));

    static bool MatchesAny(string[] patterns, string name) => Array.Exists(patterns, pattern =>
        pattern is [.. var start, '*'] ? name.StartsWith(start, StringComparison.Ordinal) : name == pattern);

    [GeneratedRegex(@"^[A-Za-z0-9._-]{1,100}\z")]
    private static partial Regex Name();

    /// <summary>
    /// Matches server settings, such as thread counts, that do not affect keys and so are not archived.
    /// </summary>
    [GeneratedRegex(@"thread|^search\.|^lua\.|^ts-libmr|^ts-topology")]
    private static partial Regex ProcessSetting();

    [GeneratedRegex(@"^[A-Za-z0-9 :;,._-]{0,500}\z")]
    private static partial Regex PlainText();

    [GeneratedRegex(@"^(yes|no|-?[0-9]{1,20}(\.[0-9]{1,20})?)\z")]
    private static partial Regex NumberOrSwitch();
}
