namespace Slotwise.Data.Sources;

/// <summary>Reads from a source's master the features that applications may rely on, such as ACL users.</summary>
static class SourceSurvey
{
    const int MaxUsers = 100;

    /// <summary>
    /// The multi-key commands to look for in the source's INFO commandstats, as they may fail across slots in a
    /// cluster. The replication stream shows neither keys that are only read, even in scripts, nor writes from before
    /// it started.
    /// </summary>
    static readonly string[] WithSeveralKeys =
    [
        "eval", "evalsha", "fcall", "eval_ro", "evalsha_ro", "fcall_ro", "watch", "mget", "mset", "msetnx", "rename",
        "renamenx", "copy", "sdiff", "sinter", "sintercard", "sunion", "smove", "zdiff", "zinter", "zunion", "blpop",
        "brpop", "bzpopmin", "bzpopmax", "lmpop", "blmpop", "zmpop", "bzmpop", "rpoplpush", "brpoplpush", "lmove",
        "blmove", "sdiffstore", "sinterstore", "sunionstore", "zdiffstore", "zinterstore", "zunionstore", "zrangestore",
        "bitop", "pfmerge", "xread", "xreadgroup",
    ];

    public static SourceTraits Read(SourceMaster master, CancellationToken token)
    {
        var server = master.Server;
        var info = master.Info;
        var replies = server.Send(
            [
                ServerCommands.ConfigGet("notify-keyspace-events"), new("ACL", "USERS"), ModuleCommands.SearchIndexes,
                ServerCommands.Info("commandstats"),
            ],
            token);
        var events = replies[0];
        var users = replies[1];
        var indexes = replies[2];
        var calls = RedisInfo.Parse($"{replies[3]}");
        var names = users.Items.ToArray().Select(user => Sanitize($"{user}"))
            .Where(name => name != "default" && !name.StartsWith("slotwise-", StringComparison.Ordinal));
        var unseen = WithSeveralKeys.Where(name => calls[$"cmdstat_{name}"] is not null)
            .Select(name => name.ToUpperInvariant());
        return new SourceTraits
        {
            EvictionPolicy = info["maxmemory"] == "0" ? "noeviction"
                : info["maxmemory_policy"] is { } policy ? Sanitize(policy)
                : null,
            HasPassword = server.Address.Login is null ? null : true,
            HasTls = server.Address.Endpoint.Tls is null ? null : true,
            KeyspaceEvents = events.Items is [_, var flags] ? Sanitize($"{flags}") : null,
            Users = users.IsError ? null : [.. names.Take(MaxUsers)],
            SearchIndexes = indexes.IsError && info.Modules.Contains("search") ? null : indexes.Items.Length,

            // List MULTI whatever its count in commandstats, which includes Slotwise's own transactions.
            UnseenCommands = master.IsInCluster ? [] : [.. unseen, "any MULTI"],
        };
    }

    public static bool HasVectorSets(SourceMaster master) => master.Info.Modules.Contains("vectorset");

    /// <summary>
    /// Whether VADD is in use. A VADD that updates an element is not replicated, and no counter distinguishes it from
    /// other VADDs.
    /// </summary>
    public static bool MayHideVectorChanges(SourceMaster master, CancellationToken token) =>
        HasVectorSets(master)
        && RedisInfo.Parse($"{master.Server.Send([ServerCommands.Info("commandstats")], token)[0]}")["cmdstat_VADD"]
            is { } stats
        && !stats.StartsWith("calls=0,", StringComparison.Ordinal);

    /// <summary>Truncates and masks text from the source Redis, as it is written to the status and into YAML.</summary>
    static string Sanitize(string text) =>
        string.Concat(text.Take(64).Select(one => one is > ' ' and <= '~' and not ('"' or '\\') ? one : '?'));
}
