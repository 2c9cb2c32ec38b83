using System.Globalization;
using System.Text.RegularExpressions;

namespace Slotwise.Simulation.Redis.Server;

/// <summary>The directives that servers know, as far as they are spoken of here: what they are by default, which are live, and what is refused, in Redis' words.</summary>
static partial class Directives
{
    public static readonly IReadOnlyDictionary<string, string> Defaults = new SortedDictionary<string, string>(StringComparer.Ordinal)
    {
        ["aclfile"] = "",
        ["appendfsync"] = "everysec",
        ["appendonly"] = "no",
        ["bind"] = "* -::*",
        ["client-output-buffer-limit"] = "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60",
        ["cluster-allow-reads-when-down"] = "no",
        ["cluster-allow-replica-migration"] = "yes",
        ["cluster-announce-bus-port"] = "0",
        ["cluster-announce-hostname"] = "",
        ["cluster-announce-ip"] = "",
        ["cluster-announce-port"] = "0",
        ["cluster-announce-tls-port"] = "0",
        ["cluster-config-file"] = "nodes.conf",
        ["cluster-enabled"] = "no",
        ["cluster-link-sendbuf-limit"] = "0",
        ["cluster-node-timeout"] = "15000",
        ["cluster-port"] = "0",
        ["cluster-preferred-endpoint-type"] = "ip",
        ["cluster-replica-no-failover"] = "no",
        ["cluster-replica-validity-factor"] = "10",
        ["cluster-require-full-coverage"] = "yes",
        ["databases"] = "16",
        ["dir"] = ".",
        ["hz"] = "10",
        ["io-threads"] = "1",
        ["latency-tracking-info-percentiles"] = "50 99 99.9",
        ["masterauth"] = "",
        ["masteruser"] = "",
        ["maxmemory"] = "0",
        ["maxmemory-clients"] = "0",
        ["maxmemory-policy"] = "noeviction",
        ["maxmemory-samples"] = "5",
        ["min-replicas-max-lag"] = "10",
        ["min-replicas-to-write"] = "0",
        ["notify-keyspace-events"] = "",
        ["oom-score-adj"] = "no",
        ["oom-score-adj-values"] = "0 200 800",
        ["port"] = "6379",
        ["proc-title-template"] = "{title} {listen-addr} {server-mode}",
        ["protected-mode"] = "yes",
        ["rdb-del-sync-files"] = "no",
        ["rdbcompression"] = "yes",
        ["repl-backlog-size"] = "1048576",
        ["repl-diskless-load"] = "disabled",
        ["repl-diskless-sync-delay"] = "5",
        ["repl-ping-replica-period"] = "10",
        ["repl-timeout"] = "60",
        ["replica-announce-ip"] = "",
        ["save"] = "3600 1 300 100 60 10000",
        ["shutdown-timeout"] = "10",
        ["stop-writes-on-bgsave-error"] = "yes",
        ["syslog-ident"] = "redis",
        ["tls-auth-clients"] = "yes",
        ["tls-ca-cert-file"] = "",
        ["tls-cert-file"] = "",
        ["tls-cluster"] = "no",
        ["tls-key-file"] = "",
        ["tls-port"] = "0",
        ["tls-replication"] = "no",
    };

    static readonly SortedSet<string> Fixed = new(StringComparer.Ordinal) { "aclfile", "cluster-config-file", "cluster-enabled", "cluster-port", "databases", "io-threads", "syslog-ident" };

    /// <summary>Those that Redis 6.2 does not know.</summary>
    static readonly SortedSet<string> Newer = new(StringComparer.Ordinal) { "cluster-announce-hostname", "cluster-port", "latency-tracking-info-percentiles", "shutdown-timeout" };

    static readonly SortedSet<string> Numbers = new(StringComparer.Ordinal) { "cluster-node-timeout", "databases", "hz", "io-threads", "maxmemory-samples", "shutdown-timeout" };

    static readonly SortedSet<string> Amounts = new(StringComparer.Ordinal) { "cluster-link-sendbuf-limit", "maxmemory", "repl-backlog-size" };

    /// <summary>Those that take several arguments.</summary>
    static readonly SortedSet<string> Lists = new(StringComparer.Ordinal) { "bind", "client-output-buffer-limit", "latency-tracking-info-percentiles", "oom-score-adj-values", "save" };

    /// <summary>A value as it stands in a file, without its quotes; or why the server ends because of it.</summary>
    public static (string Value, string? Refusal) Read(string name, string text, ServerProfile profile)
    {
        var words = Words().Matches(text).Select(word => word.Value).ToList();
        var value = string.Join(' ', words.Select(word => word[0] == '"' ? Escaped().Replace(word[1..^1], "$1") : word));
        return (value, string.Join(' ', words) != text.TrimEnd() ? "Unbalanced quotes in configuration line"
            : !Lists.Contains(name) && words.Count != 1 ? "wrong number of arguments"
            : profile.IsOld && Newer.Contains(name) ? "Bad directive or wrong number of arguments"
            : Refuse(name, value));
    }

    /// <summary>Why CONFIG SET fails; null where it does not.</summary>
    public static string? RefuseSet(string name, string value) =>
        !Defaults.ContainsKey(name) ? $"ERR Unknown option or number of arguments for CONFIG SET - '{name}'"
        : (Fixed.Contains(name) ? "can't set immutable config" : Refuse(name, value)) is { } reason ? $"ERR CONFIG SET failed (possibly related to argument '{name}') - {reason}"
        : null;

    /// <summary>How CONFIG GET says a value, after what it was before.</summary>
    public static string Repeat(string name, string value, string before) => name switch
    {
        "client-output-buffer-limit" => RepeatLimits(value, before),
        "notify-keyspace-events" => string.Concat("Ag$lshzxetdKEmn".Where(letter => value.Contains(letter, StringComparison.Ordinal))),
        "oom-score-adj" when value == "relative" => "yes",
        _ when Amounts.Contains(name) => Bytes(value).ToString(CultureInfo.InvariantCulture),
        _ => value,
    };

    static string? Refuse(string name, string value) =>
        !Defaults.ContainsKey(name) ? "Bad directive or wrong number of arguments"
        : Numbers.Contains(name) && !long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _) ? "argument couldn't be parsed into an integer"
        : name == "maxmemory-policy" && !value.Contains('-', StringComparison.Ordinal) && value != "noeviction" ? "argument(s) must be one of the following: volatile-lru, allkeys-lru, noeviction"
        : null;

    /// <summary>Only the classes that are named change.</summary>
    static string RepeatLimits(string value, string before)
    {
        var limits = before.Split(' ').Chunk(4).ToDictionary(group => group[0], group => string.Join(' ', group[1..]));
        foreach (var group in value.Split(' ').Chunk(4))
        {
            limits[group[0] == "replica" ? "slave" : group[0]] = string.Create(CultureInfo.InvariantCulture, $"{Bytes(group[1])} {Bytes(group[2])} {group[3]}");
        }

        return string.Join(' ', limits.Select(limit => $"{limit.Key} {limit.Value}"));
    }

    static long Bytes(string text)
    {
        var digits = text.AsSpan().TrimEnd("bBkKmMgG");
        var factor = text[digits.Length..].ToLowerInvariant() switch
        {
            "k" => 1000,
            "kb" => 1 << 10,
            "m" => 1000_000,
            "mb" => 1 << 20,
            "g" => 1000_000_000,
            "gb" => 1 << 30,
            _ => 1L,
        };
        return long.Parse(digits, CultureInfo.InvariantCulture) * factor;
    }

    [GeneratedRegex("""
        "([^"\\]|\\.)*"(?=\s|$)|[^\s"']+
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Words();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escaped();
}
