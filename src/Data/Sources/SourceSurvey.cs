namespace Slotwise.Data.Sources;

/// <summary>Reads the <see cref="SourceTraits"/> from one master, for a plan and for the follower alike.</summary>
static class SourceSurvey
{
    const int MostUsers = 100;

    /// <summary>No stream has reads, nor the other keys of a blocking pop.</summary>
    static readonly string[] Reads =
    [
        "mget", "sdiff", "sinter", "sintercard", "sunion", "zdiff", "zinter", "zunion", "blpop", "brpop", "bzpopmin",
        "bzpopmax", "watch",
    ];

    static readonly string[] Writes =
    [
        "eval", "evalsha", "fcall", "mset", "msetnx", "rename", "renamenx", "copy", "rpoplpush", "brpoplpush", "lmove",
        "blmove", "smove", "sdiffstore", "sinterstore", "sunionstore", "zdiffstore", "zinterstore", "zunionstore",
        "zrangestore", "bitop", "pfmerge",
    ];

    public static SourceTraits Read(SourceMaster master, bool seesWrites, CancellationToken token)
    {
        var (server, info) = (master.Server, master.Info);
        var replies = server.Send(
            [
                ServerCommands.ConfigGet("notify-keyspace-events"), new("ACL", "USERS"), ModuleCommands.SearchIndexes,
                ServerCommands.Info("commandstats"),
            ],
            token);
        var (events, users, indexes, calls) = (replies[0], replies[1], replies[2], RedisInfo.Parse($"{replies[3]}"));
        var names = users.Items.ToArray().Select(user => Word($"{user}"))
            .Where(name => name != "default" && !name.StartsWith("slotwise-", StringComparison.Ordinal));
        var unseen = Reads.Concat(seesWrites ? [] : Writes).Where(name => calls[$"cmdstat_{name}"] is not null)
            .Select(name => name.ToUpperInvariant());
        return new SourceTraits
        {
            EvictionPolicy = info["maxmemory"] == "0" ? "noeviction"
                : info["maxmemory_policy"] is { } policy ? Word(policy)
                : null,
            KeyspaceEvents = events.Items is [_, var flags] ? Word($"{flags}") : null,
            Users = users.IsError ? null : [.. names.Take(MostUsers)],
            SearchIndexes = indexes.IsError && info.Modules.Contains("search") ? null : indexes.Items.Length,

            // The source's count of transactions includes those of Slotwise, so it tells nothing.
            UnseenCommands = master.IsInCluster ? [] : [.. seesWrites ? unseen : unseen.Append("any transactions")],
        };
    }

    /// <summary>A source's text goes into the status, and into lines of YAML.</summary>
    static string Word(string text) =>
        string.Concat(text.Take(64).Select(one => one is > ' ' and <= '~' and not ('"' or '\\') ? one : '?'));
}
