using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <param name="Description">The source's product, size and value types.</param>
/// <param name="Bytes">The memory of the keys to migrate.</param>
public sealed record SourceFacts(string Description, long Bytes, IReadOnlyList<string> Warnings)
{
    /// <summary>The source's configuration and usage.</summary>
    public SourceTraits? Traits { get; init; }

    /// <summary>Whether clients wrote to the source during the check, and a switchover could not block them.</summary>
    public bool HasWriters { get; init; }

    /// <summary>Whether other applications may use the source: only some of its keys are to be migrated.</summary>
    public bool IsShared { get; init; }
}

/// <summary>Checks that a source allows what a follower needs, without forking or changing the source.</summary>
public static class SourceCheck
{
    internal const string DisturbedEviction =
        "the source refuses CLIENT NO-TOUCH, so its eviction counts each round as a use of every copied key";

    const int Sample = 300;

    public static SourceFacts Run(SourceAddress address, IPlatform platform, CancellationToken token)
    {
        using var finder = new SourceFinder(() => address, platform, token);
        var shards = finder.Find();
        var census = KeyCensus.Take(shards, platform, token);
        census.AssertFindsKeys();
        var product = "";
        var keys = 0L;
        var bytes = 0L;
        var types = new SortedSet<string>(StringComparer.Ordinal);
        var warnings = new List<string>();
        var staysOpen = false;
        SourceTraits? traits = null;
        foreach (var shard in shards)
        {
            using var master = SourceMaster.Connect(shard, platform, token);
            var server = master.Server;
            var info = master.Info;
            product = info.IsValkey ? $"Valkey {info.ValkeyVersion}" : $"Redis {info.RedisVersion}";
            keys += info.KeyCount;
            bytes += master.KeyMemory;
            Libraries.Read(server, token);
            var hasStream = AllowsStream(server, token);
            types.UnionWith(FindTypes(master, hasStream, warnings, token));
            TryReading(server, hasStream, warnings, token);
            using var replica = master.FindReplica(shard.Replicas);
            traits ??= SourceSurvey.Read(master, token);
            if (!hasStream)
            {
                warnings.Add("it forbids PSYNC, so keys are copied by SCAN and DUMP in rounds, and a switchover takes "
                    + "a whole round");
            }
            else if (replica is null)
            {
                warnings.Add("a master has no replica that can be read, and will fork for the copy itself");
            }

            if (SourceSurvey.MayHideVectorChanges(master, token))
            {
                warnings.Add(Hazard.VectorChanges.Text);
            }

            if (!AllowsReadOnlyMarker(server, token))
            {
                staysOpen = true;
                warnings.Add("it forbids CONFIG SET, so you have to stop its writers for the switchover yourself");
            }
            else if (!master.IsInCluster && ConfigRewrite.FindObstacle(server) is { } why)
            {
                warnings.Add(
                    $"a restart would make it writable again ({why}), so the switchover needs --writers-stopped");
            }
        }

        var isShared = address.Choice.HasPatterns || census.LeftBehind > 0;
        var chosen = census.LeftBehind is { } left
            ? $"; {Plural.WithSeparators(census.Chosen, "key moves", "keys move")}, and "
                + $"{Plural.WithSeparators(left, "stays", "stay")} behind"
            : "";
        return new SourceFacts(
            $"{address.Endpoint} is {product} ({finder.Mode}, masters: {shards.Count}), "
            + $"with {Plural.WithSeparators(keys, "key")} in "
            + $"{ByteText.Of(bytes)}{(types.Count > 0 ? $"; a sample has {string.Join(", ", types)}" : "")}{chosen}",
            census.Bytes,
            [.. warnings.Distinct()])
        {
            Traits = traits,
            IsShared = isShared,

            // Skip this on a source that other applications share, as its counters include their writes too.
            HasWriters = staysOpen && !isShared && HasWriters(shards, platform, token),
        };
    }

    static bool HasWriters(IReadOnlyList<SourceShard> shards, IPlatform platform, CancellationToken token)
    {
        var counters = new WriteCounters(platform, token);
        counters.Poll(shards);
        platform.Sleep(WriteCounters.QuietPeriod, token);
        return counters.Poll(shards) == SourceWrites.Seen;
    }

    static List<string> FindTypes(SourceMaster master, bool hasStream, List<string> warnings, CancellationToken token)
    {
        var server = master.Server;
        if (hasStream && server.Send([ModuleCommands.Scan("0", 1)], token)[0].IsForbidden())
        {
            warnings.Add("it forbids SCAN, so its types were not checked, and slotwise compare will fail");
            return [];
        }

        var keys = master.ScanChosen().SelectMany(some => some).Take(Sample).ToList();
        var types = server.Send([.. keys.Select(key => new RedisCommand("TYPE", key))], token)
            .Where(type => !type.IsError).Select(type => $"{type}").Except(["none"]).ToList();
        warnings.AddRange(types.Except(["string", "list", "set", "zset", "hash", "stream"])
            .Select(type => $"it has values of the type {type}, which spec.image or spec.modules has to know"));
        var keyspace = server.Info[$"db{master.Choice.SourceDatabase}"];
        if (keyspace?.Split(',', '=') is [.., "subexpiry" or "keys_with_volatile_items", not "0"])
        {
            warnings.Add("it has hash fields with TTLs, which need Redis 7.4, Valkey 9 or later in spec.image"
                + (server.Info.BlessedKeys is null ? "" : ", or set members with TTLs, which need Redis 8.12"));
        }

        if (server.Info.BlessedKeys > 0)
        {
            warnings.Add("it has keys with BLESS marks, which only Redis 8.12 or later in spec.image keeps");
        }

        return types;
    }

    /// <summary>Tests the ACL permissions by reading a nonexistent key, which cannot block other clients.</summary>
    static void TryReading(Server server, bool hasStream, List<string> warnings, CancellationToken token)
    {
        using var reader = new KeyReader(server, token);
        reader.Read([Guid.NewGuid().ToByteArray()], _ => { });
        if (!hasStream && reader.AffectsEviction)
        {
            warnings.Add(DisturbedEviction);
        }
    }

    /// <summary>Whether min-replicas-to-write can be set. A managed service may allow only a few settings.</summary>
    static bool AllowsReadOnlyMarker(Server server, CancellationToken token) =>
        !server.Send([ServerCommands.ConfigGet(ReadOnlyMarker.Directive)], token)[0].Items.IsEmpty
        && Allows(server, ServerCommands.ConfigSet(ReadOnlyMarker.Directive, "0"), token);

    /// <summary>
    /// Tests whether the server allows PSYNC, without starting a sync. Redis 7+ refuses PSYNC inside MULTI, so there it
    /// is sent with an invalid offset instead.
    /// </summary>
    internal static bool AllowsStream(Server server, CancellationToken token) =>
        !server.Send([new("REPLCONF", "capa", "eof")], token)[0].IsError && (KeyReader.IsRedis6(server.Info)
            ? Allows(server, new("PSYNC", "?", -1), token)
            : server.Send([new("PSYNC", "?", "none")], token)[0].ErrorText
                .Contains("integer", StringComparison.Ordinal));

    /// <summary>Probes a command by queuing it without EXEC, which makes the server check its name and ACL.</summary>
    static bool Allows(Server server, RedisCommand command, CancellationToken token)
    {
        using var own = server.ConnectAgainAsync(token).Await();
        if (own.Send([new("MULTI")], token)[0].IsError)
        {
            // Without MULTI, send the command with no arguments. The error at least shows whether it exists.
            return own.Send([new(command.ArgumentText(0))], token)[0].ErrorText
                .Contains("wrong number", StringComparison.Ordinal);
        }

        // A server at maxmemory queues nothing, but checks memory last, so OOM means that the command is allowed.
        return own.Send([command], token)[0] is { IsError: false } or { ErrorCode: "OOM" };
    }
}
