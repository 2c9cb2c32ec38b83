namespace Slotwise.Entities.Validation;

public static partial class RedisClusterRules
{
    /// <summary>Deprecated aliases of other directives.</summary>
    static string[] Aliases =>
    [
        "cluster-slave-no-failover", "cluster-slave-validity-factor", "lua-time-limit", "min-slaves-max-lag", "min-slaves-to-write", "repl-ping-slave-period", "slave-announce-ip",
        "slave-announce-port", "slave-ignore-maxmemory", "slave-lazy-flush", "slave-priority", "slave-read-only", "slave-serve-stale-data", "slaveof",
    ];

    /// <summary>
    /// The directives that validation rules mention, with their descriptions. The schema lists each one, because values
    /// may have any scalar type, and in such a map CEL sees only the fields that the schema names.
    /// </summary>
    public static IReadOnlyDictionary<string, string> KnownDirectives => new SortedDictionary<string, string>(
        OwnedDirectives.Known.ToDictionary(name => name, _ => "Set by the operator: leave it out.").Concat(Aliases.ToDictionary(name => name, _ => "An old name: write the new one."))
            .Append(new("busy-reply-threshold", "Milliseconds after which a slow script may be killed, 1 to 30000."))
            .Append(new(
                "cluster-node-timeout",
                "Milliseconds after which an unresponsive server is considered failed, 2000 to 60000."))
            .Append(new("cluster-replica-validity-factor", "For how many of these times a replica may have been without its master and still take over, 1 to 99999."))
            .Append(new("min-replicas-to-write", "How many replicas must be there for a master to take writes, fewer than replicasPerShard."))
            .ToDictionary(),
        StringComparer.Ordinal);

    static string Has(IEnumerable<string> names) => string.Join(" || ", names.Select(name => $"has({Field(name)})"));

    /// <summary>Escapes a directive's name for CEL.</summary>
    static string Field(string name) => $"self.{name.Replace("-", "__dash__", StringComparison.Ordinal)}";

    static IEnumerable<ValidationRule> Config() =>
    [
        new()
        {
            Id = "directive-name",
            Path = "spec.config",
            Cel = null,
            Message = "config takes settings in lower case and of up to 100 characters, such as maxmemory-policy: "
                + "correct the name",
            Check = cluster => Keys(cluster, key => !FieldRanges.Matches(key, "^[a-z][a-z0-9._-]{0,99}$")),
        },
        new()
        {
            Id = "directive-rename",
            Path = "spec.config",
            Cel = $"!({Has([OwnedDirectives.Rename])})",
            Message = "config must not hold rename-command, as the operator and replicas need the commands' names: "
                + "deny commands with spec.deniedCommands, such as [FLUSHALL, KEYS], or with spec.users[].rules",
            Check = cluster => Keys(cluster, key => key == OwnedDirectives.Rename),
        },
        new()
        {
            Id = "directive-owned",
            Path = "spec.config",
            Cel = $"!({Has([.. OwnedDirectives.Known.Except([OwnedDirectives.Rename])])})",
            Message = $"config must not hold what the operator sets itself, which is {OwnedDirectives.Text}: remove it",
            Check = cluster => Keys(cluster, key => key != OwnedDirectives.Rename && OwnedDirectives.Contains(key)),
        },
        new()
        {
            Id = "directive-alias",
            Path = "spec.config",
            Cel = $"!({Has(Aliases)})",
            Message = "config takes one name for each setting, so that none is set twice: "
                + "write replica where the old name says slave, and busy-reply-threshold for lua-time-limit",
            Check = cluster => Keys(cluster, key => key.Contains("slave", StringComparison.Ordinal) || key == "lua-time-limit"),
        },
        NumberInRange(
            "node-timeout",
            "cluster-node-timeout",
            "^([2-9][0-9]{3}|[1-5][0-9]{4}|60000)$",
            "must be 2000 to 60000 milliseconds: below, a pause of the node is taken for a failure, above, "
            + "a failure goes unnoticed; write a value in the range"),
        NumberInRange(
            "validity-factor",
            "cluster-replica-validity-factor",
            "^[1-9][0-9]{0,4}$",
            "must be 1 to 99999: with 0 a replica of any age would be elected and newer writes lost; write at least 1"),
        NumberInRange(
            "busy-threshold",
            "busy-reply-threshold",
            "^([1-9][0-9]{0,3}|[12][0-9]{4}|30000)$",
            "must be 1 to 30000 milliseconds: a server that runs a slow script says nothing until then, and after a minute of silence it is restarted; write a value in the range"),
    ];

    static ValidationRule NumberInRange(string id, string directive, string pattern, string remedy) => new()
    {
        Id = id,
        Path = "spec.config",
        Cel = $"!has({Field(directive)}) || string({Field(directive)}).matches('{pattern}')",
        Message = $"config.{directive} {remedy}",
        Check = cluster => Directive(cluster, directive, text => FieldRanges.Matches(text, pattern)),
    };

    // The error omits the value, as it may be a password.
    static IEnumerable<Violation> Keys(RedisCluster cluster, Func<string, bool> isRefused) =>
        cluster.Spec.Config.Keys.Where(isRefused).Order(StringComparer.Ordinal)
            .Select(key => new Violation($"spec.config.{(key.Length > 100 ? $"{key[..100]}..." : key)}", "set"));
}
