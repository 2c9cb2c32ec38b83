using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// How a server would answer CONFIG SET. The operator finds out by trying, which a forecast must not. So this holds
/// what Redis 7.0, Redis 8.8 and Valkey 9.1 answered, and objects only to what none of them takes.
/// </summary>
public static class DirectiveOutlook
{
    /// <summary>Without those that the operator owns.</summary>
    static readonly string[] StartOnly =
    [
        "always-show-logo", "aof-rewrite-cpulist", "bgsave-cpulist", "bio-cpulist", "databases", "disable-thp",
        "enable-debug-command", "enable-module-command", "enable-protected-configs", "hash-seed", "io-threads",
        "io-threads-do-reads", "mptcp", "rdbchecksum", "rdma-completion-vector", "rdma-rx-size", "repl-mptcp",
        "server-cpulist", "set-proc-title", "socket-mark-id", "syslog-enabled", "syslog-facility", "syslog-ident",
        "tcp-backlog", "unixsocketgroup",
    ];

    /// <summary>These take yes, no and other words.</summary>
    static readonly string[] NoSwitches =
    [
        "cluster-slot-stats-enabled", "enable-debug-command", "enable-module-command", "enable-protected-configs",
        "oom-score-adj", "sanitize-dump-payload",
    ];

    public static bool IsStartOnly(string name, ServerVersion? version) =>
        StartOnly.Contains(name.Replace('_', '-'))
        && !(name == "io-threads" && version is { IsValkey: true, Major: >= 9 });

    /// <summary>Null where the server may take the directive.</summary>
    public static Refusal? Refuse(Member server, DirectiveChange change)
    {
        var (name, value) = (change.Name, change.Value);
        var reading = server.Server.Config.GetValueOrDefault(name);
        var problem = reading is null ? "it knows no such setting"
            : ChoicesOf(name, reading) is { } choices && !choices.Contains(value, StringComparer.OrdinalIgnoreCase)
                ? $"the value must be one of {string.Join(", ", choices)}"
            : DirectiveText.Amount(reading) is not null && !value.Any(char.IsAsciiDigit) ? "the value must be a number"
            : null;
        return problem is null ? null : new Refusal(
            "BadConfig",
            $"spec.config: {server} would refuse {name} {ConfigSyntax.Write(name, value)}: {problem}; "
            + "no setting is changed: correct or remove it");
    }

    static string[]? ChoicesOf(string name, string reading) => name switch
    {
        "maxmemory-policy" =>
        [
            "noeviction", "allkeys-lru", "allkeys-lfu", "allkeys-lrm", "allkeys-random",
            "volatile-lru", "volatile-lfu", "volatile-lrm", "volatile-random", "volatile-ttl",
        ],
        "appendfsync" => ["always", "everysec", "no"],
        "loglevel" => ["debug", "verbose", "notice", "warning", "nothing"],
        _ => reading is "yes" or "no" && !NoSwitches.Contains(name) ? ["yes", "no"] : null,
    };
}
