using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>
/// Detects client writes to a source from INFO, without needing its replication stream. It uses the count of changes
/// since the last save, which excludes expiry and eviction. Across a save, it uses the calls of write commands.
/// </summary>
sealed class WriteCounters(IPlatform platform, CancellationToken token)
{
    /// <summary>
    /// How long to watch the source for client writes, as in a switchover. It is short, because neither the source nor
    /// the standby is writable meanwhile, so a less frequent writer is only detected later.
    /// </summary>
    public static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(2);

    const string Changes = "rdb_changes_since_last_save";

    List<Reading> _last = [];

    /// <summary>Whether the last poll of the source found keys in a database other than the one being copied.</summary>
    public bool HasSeenOtherDatabase => _last.Exists(one => one.OtherDatabase is not null);

    /// <summary>
    /// Checks the source masters' INFO counters for client writes since the last call. Returns null if a save or
    /// restart has reset a counter.
    /// </summary>
    public SourceWrites? Poll(IEnumerable<SourceShard> shards)
    {
        var before = _last;
        _last = [.. shards.Select(Read)];
        var verdicts = _last.ConvertAll(now => Compare(before.Find(old => old.Info.RunId == now.Info.RunId), now));
        return verdicts.Contains(SourceWrites.Seen) ? SourceWrites.Seen
            : verdicts.Contains(null) ? null
            : verdicts.Contains(SourceWrites.Unknown) ? SourceWrites.Unknown
            : SourceWrites.None;
    }

    /// <summary>
    /// Whether the last poll of the source reached a server with one of these run IDs. That reveals a source address
    /// that now leads to the promoted standby.
    /// </summary>
    public bool HasSeenAny(IEnumerable<string> runIds) => _last.Select(one => one.Info.RunId).Intersect(runIds).Any();

    static SourceWrites? Compare(Reading? before, Reading now)
    {
        SourceWrites? byCalls = (now.WriteCalls - before?.WriteCalls) switch
        {
            0 => SourceWrites.None,
            > 0 => SourceWrites.Seen,
            _ => null,
        };
        if (now.Info[Changes] is null)
        {
            return byCalls ?? SourceWrites.Unknown;
        }

        if (before is null || Growth("rdb_last_save_time") != 0 || Growth("rdb_saves") != 0 || Growth(Changes) < 0)
        {
            return byCalls;
        }

        // A server may count the expiry of hash fields as changes.
        var isExpiry = Growth(Changes) <= Growth("expired_subkeys") && byCalls == SourceWrites.None;
        return Growth(Changes) == 0 || isExpiry ? SourceWrites.None : SourceWrites.Seen;

        long Growth(string field) => now.Info.Number(field) - before.Info.Number(field);
    }

    Reading Read(SourceShard shard)
    {
        using var master = SourceMaster.Connect(shard, platform, token);
        return new Reading(master.Info, CountWriteCalls(master.Server), master.OtherDatabase);
    }

    /// <summary>Sums the calls of write commands. Returns null without INFO commandstats or COMMAND.</summary>
    long? CountWriteCalls(Server server)
    {
        const string Prefix = "cmdstat_";
        var lines = $"{server.Send([ServerCommands.Info("commandstats")], token)[0]}".Split('\n');
        var calls = lines.Where(line => line.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(line => line[Prefix.Length..].Split(':', '=', ','))
            .Select(words => (Name: words[0], Count: long.TryParse(words.ElementAtOrDefault(2), out var n) ? n : 0))
            .ToList();
        var query = new RedisCommand(["COMMAND", "INFO", .. calls.Select(call => call.Name)]);
        var commands = calls is [] ? [] : server.Send([query], token)[0].Items.ToArray();
        return commands is [] ? null : calls.Zip(commands).Where(one => Writes(one.Second)).Sum(one => one.First.Count);

        static bool Writes(RespValue command) =>
            command.Items is [_, _, var flags, ..] && flags.Items.ToArray().Any(flag => flag.AsText() == "write");
    }

    sealed record Reading(RedisInfo Info, long? WriteCalls, int? OtherDatabase);
}
