using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>
/// Makes a source read-only ("closes" it) by raising min-replicas-to-write, the <see cref="ReadOnlyMarker"/>. It also
/// closes replicas, which may be promoted later. This is the only code that modifies a source.
/// </summary>
sealed class SourceGate : IDisposable
{
    /// <summary>If this setting is 0, a server ignores min-replicas-to-write.</summary>
    const string MaxLag = "min-replicas-max-lag";

    static readonly RedisCommand<IReadOnlyDictionary<string, string>> GetMarker =
        ServerCommands.ConfigGet("min-replicas-*");
    static readonly RedisCommand<IReadOnlyDictionary<string, string>> BusPort =
        ServerCommands.ConfigGet("cluster-port");

    static readonly RedisCommand WakeOperator = new("CLIENT", "KILL", "USER", "slotwise-operator");

    readonly List<(Server Server, int Value, string Lag)> _servers = [];
    readonly CancellationToken _token;

    /// <summary>Connects to all servers of the source, in order to block or unblock their writes.</summary>
    /// <param name="name">The connections' client name, or null if writes are only to be blocked permanently.</param>
    public SourceGate(
        IReadOnlyList<SourceShard> shards, GateClientName? name, IPlatform platform, CancellationToken token)
        : this(shards.SelectMany(shard => shard.Servers), name, platform, token)
    {
    }

    public SourceGate(
        IEnumerable<ServerAddress> servers, GateClientName? name, IPlatform platform, CancellationToken token)
    {
        _token = token;
        Task.WhenAll(servers.Select(address => ConnectAsync(address, name, platform))).Await();
    }

    /// <summary>The error for a server that could not be connected, or null if all were.</summary>
    public TransferException? ConnectError { get; private set; }

    /// <summary>
    /// A warning that a master had restarted and accepted writes until <c>ClosePermanently</c> blocked them again. Null
    /// if it found no writable master, or only ones that were still starting and rejected clients.
    /// </summary>
    public string? WritableWarning { get; private set; }

    /// <summary>
    /// The source's UID if it is a RedisCluster, or else null. Its own operator keeps such a source read-only once the
    /// switchover has blocked its writes permanently.
    /// </summary>
    public string? Uid => _servers is [var first, ..] ? UidOf(first.Server.Info) : null;

    public IEnumerable<string> RunIds => _servers.Select(one => one.Server.Info.RunId);

    public IEnumerable<Server> Servers => _servers.Select(one => one.Server);

    public bool HasMarker => _servers.Exists(one => one.Value >= ReadOnlyMarker.Tentative);

    bool IsSlotwise => Uid is not null;

    public static string? UidOf(RedisInfo info) =>
        info.ConfigFile.Split('/') is ["", "run", "slotwise", var uid, ..] ? uid : null;

    /// <summary>Returns the source's UID and bus port, or null if it is not a RedisCluster.</summary>
    public SourceCluster? IdentifyCluster() =>
        Uid is { } uid ? new(uid, string.Concat(_servers[0].Server.Query(BusPort, _token).Values)) : null;

    public void AssertComplete()
    {
        if (ConnectError is not null)
        {
            throw ConnectError;
        }
    }

    /// <summary>
    /// Reads each ACL user's allowed commands on Redis 6 servers. Scripts there ignore min-replicas-to-write, so
    /// blocking writes must also revoke EVAL.
    /// </summary>
    public SortedDictionary<string, string> ReadPermissions()
    {
        var permissions = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var server in Servers.Where(one => KeyReader.IsRedis6(one.Info)))
        {
            foreach (var user in server.Run(new("ACL", "USERS"), _token).Items)
            {
                server.Run(new("ACL", "GETUSER", user.AsMemory()), _token).TryGetEntry("commands", out var commands);
                permissions[$"{server.Info.RunId} {user}"] = $"{commands}";
            }
        }

        return permissions;
    }

    /// <summary>
    /// Throws unless writes can be blocked on all servers, so that a switchover does not block only some. It tests the
    /// permissions by setting the current values again.
    /// </summary>
    public void AssertMayClose(IReadOnlyDictionary<string, string> permissions)
    {
        // Test with max-lag: resending min-replicas-to-write could arrive late, and undo a block set meanwhile.
        Change((server, _, lag) =>
            [ServerCommands.ConfigSet(MaxLag, lag), .. SetPermissions(server, permissions, _ => "")]);
        if (IsSlotwise && !AnyReplyContains(
            new("CLIENT", "LIST", "TYPE", "normal"), $" name={ReadOnlyMarker.OperatorClientName} "))
        {
            throw new TransferException(
                Failure.SourceRefused, "no operator would keep the source read-only: upgrade or start the one there");
        }
    }

    /// <summary>Throws unless standalone servers can save their config, or a restart would unblock writes.</summary>
    public void AssertStaysClosed()
    {
        var single = Servers.Where(server => !IsSlotwise && !IsInCluster(server)).ToList();
        single.ForEach(server => Refuse(server, ConfigRewrite.FindObstacle(server)));
        single.ForEach(server => Refuse(server, server.Send([ConfigRewrite.Command], _token)[0].ErrorText));

        static void Refuse(Server server, string? why)
        {
            if (ConfigRewrite.DescribeFailure(server, why) is { } failure)
            {
                throw new TransferException(Failure.SourceRefused, failure);
            }
        }
    }

    /// <summary>
    /// Blocks writes on the servers by raising min-replicas-to-write, in a way that can still be undone.
    /// </summary>
    /// <param name="follower">
    /// This process's sequence number. It is encoded in the value, so that an earlier process cannot undo the block.
    /// </param>
    /// <returns>The run IDs of servers that another cluster's follower blocked a moment earlier.</returns>
    public string[] Close(IReadOnlyDictionary<string, string> permissions, long follower)
    {
        var found = Change((server, value, lag) =>
        {
            var marker =
                (Rank(follower) * ReadOnlyMarker.Tentative) + (lag != "0" ? value % ReadOnlyMarker.Tentative : 0);
            return CloseCommands(server, Math.Max(value, marker), lag, permissions);
        });

        // Ignore lower values: the source's operator sets and removes those at any time, to fence cut-off masters.
        var changed =
            _servers.Where((one, index) => found[index] >= ReadOnlyMarker.Tentative && found[index] != one.Value);
        return [.. changed.Select(one => one.Server.Info.RunId)];
    }

    /// <summary>Unblocks writes on the servers that the follower has blocked, unless that is permanent.</summary>
    /// <remarks>
    /// It also rewrites their config files, to which a Sentinel or a later attempt may have saved the setting.
    /// </remarks>
    public void Open(FollowReport report, long follower, bool hasSentinel)
    {
        var found = Change((server, value, _) =>
            MayReopen(value, follower) && report.ClosedServers!.Contains(server.Info.RunId)
                ?
                [
                    .. SetPermissions(server, report.SourcePermissions!, commands => commands),
                    SetMarker(value % ReadOnlyMarker.Tentative),
                ]
                : []);
        var opened = _servers.Where((one, index) => found[index] is not null && !IsInCluster(one.Server));
        foreach (var (server, _, _) in opened.Where(one => hasSentinel || MayRewrite(one.Server)))
        {
            server.Send([ConfigRewrite.Command], _token);
        }
    }

    /// <summary>Lists servers with a block that this follower may undo: one may arrive after the unblock.</summary>
    public List<string> FindClosedBy(long follower) =>
    [
        .. from server in Servers
           where MayReopen(ReadOnlyMarker.Read(GetMarker.Read(server.Run(GetMarker, _token))), follower)
           select server.Info.RunId,
    ];

    /// <summary>
    /// Makes the write block permanent on standalone servers: sets min-replicas-to-write to the switchover's token, and
    /// saves it to their config files, since they accept writes right at startup. Throws if one has restarted or become
    /// writable. A failure to save does not abort the switchover, because neither side accepts writes at this point.
    /// </summary>
    /// <returns>A warning that names a server that could not save its config file, or null.</returns>
    public string? Seal(int token)
    {
        var sealing = Servers.Where(server => !IsSlotwise && !IsInCluster(server));
        var failures = Task.WhenAll(sealing.Select(async server =>
        {
            RedisCommand[] rewriting = MayRewrite(server) ? [ConfigRewrite.Command] : [];
            var replies =
                await server.SendAsync([GetMarker, SetMarker(token), .. rewriting], Blocking.ReplyTimeout, _token);
            AssertReadOnly(server, replies[0]);
            server.Check("CONFIG SET", replies[1]);
            return ConfigRewrite.DescribeFailure(server, replies[^1].ErrorText);
        }));
        return failures.Await().OfType<string>().FirstOrDefault();
    }

    /// <summary>Runs CONFIG REWRITE on the standalone servers, so that they stay read-only after a restart.</summary>
    /// <returns>False if a rewrite failed and should be retried.</returns>
    public bool TrySave() => Servers.Where(server => !IsInCluster(server) && MayRewrite(server))
        .All(server => !server.Send([ConfigRewrite.Command], _token)[0].IsError);

    /// <summary>Whether another switchover has blocked the source's writes, permanently or not.</summary>
    public bool IsClosedByAnother(FollowReport own) => IsKeptClosed() || _servers.Exists(one =>
    {
        var isClosedByUs = own.ClosedServers?.Contains(one.Server.Info.RunId) == true;
        return one.Value >= (isClosedByUs ? ReadOnlyMarker.FirstToken : ReadOnlyMarker.Tentative);
    });

    /// <summary>
    /// Blocks writes permanently, also on restarted or new servers, by setting min-replicas-to-write to the token.
    /// </summary>
    /// <param name="wasClosed">Whether a run ID was seen blocked. If it is writable now, the user did that.</param>
    /// <param name="uid">The UID of the RedisCluster whose writes this process has blocked, if any.</param>
    /// <returns>False for a RedisCluster that this follower does not need to block.</returns>
    public bool ClosePermanently(int token, Func<string, bool> wasClosed, string? uid)
    {
        // If no server is read-only, the source's address may already lead to the promoted standby.
        var mayBeAnotherCluster = Uid != uid && !HasMarker;
        if (IsSlotwise && (IsKeptClosed() || mayBeAnotherCluster))
        {
            return false;
        }

        var permissions = ReadPermissions();
        var due = _servers.Where(one => one.Value < ReadOnlyMarker.FirstToken && !wasClosed(one.Server.Info.RunId))
            .Select(one => one.Server)
            .ToList();
        var open = _servers.Where(one => one is { Value: < ReadOnlyMarker.Tentative, Server.Info.IsMaster: true })
            .Select(one => one.Server)
            .Intersect(due)
            .ToList();
        WritableWarning = open.Select(DescribeOpen).FirstOrDefault();

        // A writable server may have writes that were never copied, so it gets token + 1 to set it apart.
        Change((server, value, lag) =>
            due.Contains(server)
                ? CloseCommands(server, value < ReadOnlyMarker.Tentative ? token + 1 : token, lag, permissions) : []);

        // Make the block last: kill the connection of the source's operator so that it reconciles at once, or else
        // rewrite the config files. A rewrite may fail, so errors are ignored.
        foreach (var server in IsSlotwise ? due.Take(1) : due.Where(MayRewrite))
        {
            server.Send([IsSlotwise ? WakeOperator : ConfigRewrite.Command], _token);
        }

        WritableWarning = open.Where(server => !IsStarting(server)).Select(DescribeOpen).FirstOrDefault();
        return true;
    }

    /// <summary>Throws if a server has restarted or is writable, or if the masters are not these run IDs.</summary>
    /// <remarks>During a Sentinel failover, two masters accept writes for a few seconds.</remarks>
    public Task AssertClosedAsync(string?[] masters) => Task.WhenAll(_servers.Select(async one =>
    {
        var replies = await one.Server.SendAsync([GetMarker, Shard.Replication], Blocking.ReplyTimeout, _token);
        var role = Shard.Replication.Read(one.Server.Check("INFO", replies[1]));
        if (role.IsMaster != masters.Contains(one.Server.Info.RunId) || masters.Except(RunIds).Any())
        {
            throw new TransferException(Failure.SourceNotClosed, "the source is failing over");
        }

        AssertReadOnly(one.Server, replies[0]);
    }));

    /// <summary>
    /// Lists the masters with a native slot migration (Redis 8.4+) in progress. Raising min-replicas-to-write would
    /// make the migration's target drop the keys that it receives.
    /// </summary>
    public List<Server> FindMovingSlots()
    {
        var answers = _servers.Select(one => one.Server)
            .Where(server => IsInCluster(server) && server.Info.IsMaster)
            .Select(async server =>
            {
                var reply = (await server.SendAsync([ClusterCommands.Info], Blocking.ReplyTimeout, _token))[0];
                return ClusterCommands.Info.Read(server.Check("CLUSTER INFO", reply)).HasSlotTasks ? server : null;
            });
        return [.. Task.WhenAll(answers).Await().OfType<Server>()];
    }

    /// <summary>Whether the source is a RedisCluster whose own operator now blocks its writes, by ACL.</summary>
    public bool IsKeptClosed() => IsSlotwise && AclContains(ReadOnlyMarker.HandedOverSelector);

    public bool AclContains(string text) => AnyReplyContains(ServerCommands.AclList, text);

    public bool KnowsAny(IEnumerable<string> nodes) => nodes.Any(id => AnyReplyContains(ClusterCommands.Nodes, id));

    public void Ping() => _servers.ForEach(one => one.Server.Send([new("PING")], _token));

    public void Dispose() => _servers.ForEach(one => one.Server.Dispose());

    static void AssertReadOnly(Server server, RespValue marker)
    {
        if (ReadOnlyMarker.Read(GetMarker.Read(server.Check(GetMarker.Name, marker))) < ReadOnlyMarker.Tentative)
        {
            throw new TransferException(
                Failure.SourceNotClosed,
                $"something has reset {ReadOnlyMarker.Directive} on {server}: pause that tool");
        }
    }

    static string DescribeOpen(Server server) => $"{server} had restarted, and was open for up to "
        + $"{server.Info.Uptime.TotalSeconds + 1} s until {server.Platform.Now:yyyy-MM-dd HH:mm:ss} UTC";

    static bool IsInCluster(Server server) => server.Info["cluster_enabled"] == "1";

    static bool MayRewrite(Server server) => ConfigRewrite.FindObstacle(server) is null;

    static bool MayReopen(int marker, long follower) =>
        marker >= ReadOnlyMarker.Tentative && marker / ReadOnlyMarker.Tentative <= Rank(follower);

    static int Rank(long follower) =>
        (int)Math.Min(follower, (ReadOnlyMarker.FirstToken / ReadOnlyMarker.Tentative) - 1);

    static RedisCommand<string> SetMarker(int value) => ServerCommands.ConfigSet(ReadOnlyMarker.Directive, $"{value}");

    static RedisCommand[] CloseCommands(
        Server server, int marker, string lag, IReadOnlyDictionary<string, string> permissions) =>
    [
        SetMarker(marker),
        .. lag != "0" ? Array.Empty<RedisCommand>() : [ServerCommands.ConfigSet(MaxLag, "10")],
        .. SetPermissions(server, permissions, _ => "-eval -evalsha"),
    ];

    static IEnumerable<RedisCommand> SetPermissions(
        Server server, IReadOnlyDictionary<string, string> permissions, Func<string, string> change) =>
        from permission in permissions
        let words = permission.Key.Split(' ', 2)
        where words[0] == server.Info.RunId
        select ServerCommands.AclSetUser(words[1], change(permission.Value).Split(' ').Where(rule => rule != ""));

    /// <summary>Whether a cluster master has just started, and still rejects clients.</summary>
    bool IsStarting(Server server) => IsInCluster(server) && server.Info.Uptime.TotalSeconds < 5
        && $"{server.Send([ClusterCommands.Info], _token)[0]}".Contains("cluster_state:fail", StringComparison.Ordinal);

    bool AnyReplyContains(RedisCommand list, string text) =>
        _servers.Exists(one => $"{one.Server.Run(list, _token)}".Contains(text, StringComparison.Ordinal));

    /// <summary>
    /// Runs commands on each server, without a transaction, which a server at maxmemory would reject. As they are not
    /// atomic, they must block writes (raise min-replicas-to-write) as their first step, or unblock as their last.
    /// </summary>
    /// <returns>Each server's previous min-replicas-to-write, or null if it got no commands.</returns>
    int?[] Change(Func<Server, int, string, RedisCommand[]> commandsOf) =>
        Task.WhenAll(_servers.Select(one => ChangeAsync(one.Server, commandsOf(one.Server, one.Value, one.Lag))))
            .Await();

    async Task<int?> ChangeAsync(Server server, RedisCommand[] commands)
    {
        if (commands is [])
        {
            return null;
        }

        var replies = await server.SendAsync([GetMarker, .. commands], Blocking.ReplyTimeout, _token);
        foreach (var reply in replies)
        {
            server.Check("CONFIG SET or ACL SETUSER", reply);
        }

        // If another process blocked writes permanently while this one stalled, put back the value just overwritten.
        var found = ReadOnlyMarker.Read(GetMarker.Read(replies[0]));
        if (found >= ReadOnlyMarker.FirstToken)
        {
            await server.RunAsync(SetMarker(found), _token);
        }

        return found;
    }

    async Task ConnectAsync(ServerAddress address, GateClientName? name, IPlatform platform)
    {
        Server? server = null;
        try
        {
            server = await Server.ConnectAsync(address, platform, _token);
            RedisCommand[] commands = name is null ? [GetMarker] : [name.Command, GetMarker];
            var replies = await server.SendAsync(commands, Server.ReplyTimeout, _token);
            var directives = GetMarker.Read(server.Check(GetMarker.Name, replies[^1]));
            lock (_servers)
            {
                _servers.Add((server, ReadOnlyMarker.Read(directives), directives.GetValueOrDefault(MaxLag, "10")));
            }
        }
        catch (TransferException error)
        {
            ConnectError = error;
            await (server?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }
}
