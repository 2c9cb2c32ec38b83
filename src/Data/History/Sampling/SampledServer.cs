using Slotwise.Data.Servers;

namespace Slotwise.Data.History.Sampling;

/// <summary>The connection on which one server is polled every second.</summary>
sealed class SampledServer(IPlatform platform, CancellationToken token) : IDisposable
{
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    static readonly RedisCommand<RedisInfo> Info =
        ServerCommands.Info("server", "persistence", "replication", "keyspace");

    /// <summary>INFO with commandstats, which <see cref="ServerSample.Account"/> needs.</summary>
    static readonly RedisCommand InfoWithCalls =
        ServerCommands.Info("server", "persistence", "replication", "keyspace", "commandstats");

    /// <summary>
    /// Lists the function libraries that mark an unfinished restore: slotwise_restore, slotwise_restoring.
    /// </summary>
    static readonly RedisCommand ListMarkers = new("FUNCTION", "LIST", "LIBRARYNAME", "slotwise_restor[ei]*");

    Server? _server;
    Task<ServerSample?> _polling = Task.FromResult<ServerSample?>(null);

    /// <summary>The state that the server reported at the last poll, or null if that poll failed.</summary>
    public ServerSample? Last { get; private set; }

    public TransferException? Failure { get; private set; }

    /// <summary>Takes a sample. Returns null if the server fails, or an earlier request is still pending.</summary>
    public Task<ServerSample?> PollAsync(ServerAddress address, bool isStandby) =>
        _polling.IsCompleted ? _polling = TryPollAsync(address, isStandby) : Task.FromResult<ServerSample?>(null);

    public void Dispose() => _polling.ContinueWith(_ => _server?.Dispose(), TaskScheduler.Default);

    /// <summary>Parses only the server's own line of CLUSTER NODES, because every server lists all others.</summary>
    static ClusterNode FindMyself(RespValue nodes)
    {
        var text = nodes.Bytes;
        var flag = text.IndexOf(" myself,"u8);
        var line = text[(text[..flag].LastIndexOf((byte)'\n') + 1)..];
        return ClusterNodesTable.Parse(line[..(line.IndexOf((byte)'\n') + 1)]).Myself!;
    }

    static bool AreAlike(ClusterNode one, ClusterNode other) =>
        one.IsMaster == other.IsMaster
        && one.Slots == other.Slots
        && one.Migrating.SequenceEqual(other.Migrating)
        && one.Importing.SequenceEqual(other.Importing);

    async Task<ServerSample?> TryPollAsync(ServerAddress address, bool isStandby)
    {
        try
        {
            _server ??= await Server.ConnectAsync(address, platform, token);
            Last = await SampleAsync(_server, address, isStandby);
            Failure = null;
        }
        catch (Exception error) when (error is TransferException or OperationCanceledException)
        {
            Interlocked.Exchange(ref _server, null)?.Dispose();
            Last = null;
            Failure = error as TransferException;
        }

        return Last;
    }

    async Task<ServerSample> SampleAsync(Server server, ServerAddress address, bool isStandby)
    {
        // CLUSTER NODES and the restore markers are read before and after INFO. If they are equal, they are valid at
        // INFO's replication offset. MULTI cannot be used, as it would be refused at maxmemory.
        var infoCommand = Last is { MayDropKeysSilently: false } ? Info : InfoWithCalls;
        RedisCommand[] needed =
            [ListMarkers, ClusterCommands.Nodes, infoCommand, ClusterCommands.Nodes, ListMarkers, ClusterCommands.Info];
        var hasReport = isStandby && Last?.Node.Slots.Contains(FollowKeys.ReportSlot) == true;
        var hasSettings = Last?.Node.IsMaster != false;
        RedisCommand[] commands = hasSettings ? [.. needed, ReplaySettings.Query] : needed;
        commands = hasReport ? [.. commands, FollowReport.Read] : commands;
        var sentAt = platform.Now;
        var replies = await server.SendAsync(commands, ReplyTimeout, token);
        var repliedAt = platform.Now;
        foreach (var (command, reply) in needed.Zip(replies))
        {
            server.Check(command.Name, reply);
        }

        var node = FindMyself(replies[1]);
        var info = Info.Read(replies[2]);
        var clock = info.ClockMilliseconds is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : sentAt;
        return new ServerSample(address, node, info)
        {
            IsActiveMaster = node.IsMaster && info.IsMaster && ClusterCommands.Info.Read(replies[5]).IsOk,
            IsChanging = !AreAlike(node, FindMyself(replies[3])),
            HasPartialRestore = !replies[0].Items.IsEmpty || !replies[4].Items.IsEmpty,
            Settings = hasSettings && replies[needed.Length] is { IsError: false } settings
                ? ReplaySettings.Write(ReplaySettings.Query.Read(settings))
                : null,
            Follower = hasReport && !replies[^1].IsError ? FollowReport.Read.Read(replies[^1]) : null,
            ClockSkew = (clock - repliedAt, clock - sentAt),
        };
    }
}
