using System.Collections.Frozen;

namespace Slotwise.Entities.Validation;

/// <summary>
/// The redis.conf directives that the operator sets, or that would break its control of the server. A separate rule
/// rejects aliases with <c>slave</c>. Those with <c>primary</c> are Valkey's names.
/// </summary>
public static class OwnedDirectives
{
    public const string Rename = "rename-command";

    static readonly string[] Prefixes = ["tls-", "cluster-announce-", "replica-announce-"];

    static readonly string[] Names =
    [
        "aclfile",
        "appenddirname",
        "appendfilename",
        "bind",
        "cluster-allow-replica-migration",
        "cluster-config-file",
        "cluster-databases",
        "cluster-enabled",
        "cluster-port",
        "cluster-replica-no-failover",
        "daemonize",
        "dbfilename",
        "dir",
        "include",
        "loadmodule",
        "logfile",
        "masterauth",
        "masteruser",
        "pidfile",
        "port",
        "primaryauth",
        "primaryuser",
        "proc-title-template",
        "protected-mode",
        Rename,
        "replicaof",

        // It replaces the passwords of the default user, whatever the ACL file says.
        "requirepass",
        "supervised",
        "unixsocket",
        "unixsocketperm",
        "user",
    ];

    static readonly FrozenSet<string> Set = Names.ToFrozenSet(StringComparer.Ordinal);

    /// <summary>The directives that users may not set, with prefixes such as tls- expanded to today's names.</summary>
    public static IReadOnlyList<string> Known { get; } =
    [
        .. Names,
        .. from name in (string[])["bus-port", "client-ipv4", "client-ipv6", "client-port", "client-tls-port", "hostname", "human-nodename", "ip", "port", "tls-port"] select $"cluster-announce-{name}",
        "replica-announce-ip", "replica-announce-port",
        .. from name in (string[])
           [
               "auth-clients", "auth-clients-user", "auto-reload-interval", "ca-cert-dir", "ca-cert-file", "cert-file", "ciphers", "ciphersuites", "client-cert-file", "client-key-file",
               "client-key-file-pass", "cluster", "dh-params-file", "key-file", "key-file-pass", "port", "prefer-server-ciphers", "protocols", "replication", "session-cache-size",
               "session-cache-timeout", "session-caching",
           ]
           select $"tls-{name}",
    ];

    /// <summary>The redis.conf directives that users may not set, as a list for error messages.</summary>
    public static string Text { get; } = string.Join(", ", Names.Concat(Prefixes.Select(prefix => $"{prefix}*")));

    /// <summary>Whether a redis.conf directive, given in lower case, is one that users may not set.</summary>
    public static bool Contains(string directive) =>
        Set.Contains(directive) || Prefixes.Any(prefix => directive.StartsWith(prefix, StringComparison.Ordinal));
}
