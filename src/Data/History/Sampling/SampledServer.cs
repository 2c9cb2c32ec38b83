using Slotwise.Data.Servers;

namespace Slotwise.Data.History.Sampling;

/// <summary>The connection on which one server is polled every second.</summary>
sealed class SampledServer(IPorts ports, CancellationToken token) : IDisposable
{
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);
    static readonly RedisCommand<RedisInfo> Info =
        ServerCommands.Info("server", "persistence", "replication", "keyspace");

    /// <summary>INFO with commandstats, which <see cref="ServerSample.Account"/> needs.</summary>
    static readonly RedisCommand InfoWithCalls =
        ServerCommands.Info("server", "persistence", "replication", "keyspace", "commandstats");

    /// <summary>Lists the marker libraries slotwise_restore and slotwise_restoring.</summary>
    static readonly RedisCommand Marks = new("FUNCTION", "LIST", "LIBRARYNAME", "slotwise_restor[ei]*");

    Server? _server;
    Task<ServerSample?> _asking = Task.FromResult<ServerSample?>(null);

    /// <summary>The last sample, or null after a failure.</summary>
    public ServerSample? Last { get; private set; }

    public TransferException? Failure { get; private set; }

    /// <summary>Takes a sample. Returns null if the server fails, or an earlier request is still pending.</summary>
    public Task<ServerSample?> AskAsync(ServerAddress address, bool isOfStandby) =>
        _asking.IsCompleted ? _asking = TryAskAsync(address, isOfStandby) : Task.FromResult<ServerSample?>(null);

    public void Dispose() => _asking.ContinueWith(_ => _server?.Dispose(), TaskScheduler.Default);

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

    async Task<ServerSample?> TryAskAsync(ServerAddress address, bool isOfStandby)
    {
        try
        {
            _server ??= await Server.ConnectAsync(address, ports, token);
            Last = await SampleAsync(_server, address, isOfStandby);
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

    async Task<ServerSample> SampleAsync(Server server, ServerAddress address, bool isOfStandby)
    {
        // State that is equal before and after INFO is valid at its offset. MULTI would be refused at maxmemory.
        var figures = Last is { DropsSilently: false } ? Info : InfoWithCalls;
        RedisCommand[] needed =
            [Marks, ClusterCommands.Nodes, figures, ClusterCommands.Nodes, Marks, ClusterCommands.Info];
        var hasReport = isOfStandby && Last?.Node.Slots.Contains(FollowKeys.ReportSlot) == true;
        var hasSettings = Last?.Node.IsMaster != false;
        RedisCommand[] questions = hasSettings ? [.. needed, ReplaySettings.Ask] : needed;
        questions = hasReport ? [.. questions, FollowReport.Read] : questions;
        var asked = ports.Now;
        var replies = await server.SendAsync(questions, AnswerWithin, token);
        var answered = ports.Now;
        foreach (var (question, reply) in needed.Zip(replies))
        {
            server.Check(question.Name, reply);
        }

        var node = FindMyself(replies[1]);
        var info = Info.Read(replies[2]);
        var clock = info.ClockMilliseconds is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : asked;
        return new ServerSample(address, node, info)
        {
            Leads = node.IsMaster && info.IsMaster && ClusterCommands.Info.Read(replies[5]).IsOk,
            IsChanging = !AreAlike(node, FindMyself(replies[3])),
            HasHalfRestore = !replies[0].Items.IsEmpty || !replies[4].Items.IsEmpty,
            Settings = hasSettings && replies[needed.Length] is { IsError: false } settings
                ? ReplaySettings.Write(ReplaySettings.Ask.Read(settings))
                : null,
            Follower = hasReport && !replies[^1].IsError ? FollowReport.Read.Read(replies[^1]) : null,
            Ahead = (clock - answered, clock - asked),
        };
    }
}
