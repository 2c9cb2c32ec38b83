using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>Probes one server five times a second, on dedicated connections that no reconcile can block.</summary>
sealed class ServerProbe(ServerReference server, FencePorts ports)
{
    const string NoFailover = "cluster-replica-no-failover";

    public static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "replication");
    public static readonly RedisCommand Role = new("ROLE");

    public static readonly RedisCommand<IReadOnlyDictionary<string, string>> Config =
        ServerCommands.ConfigGet([ReadOnlyMarker.Directive, NoFailover, .. Fence.Periods]);

    /// <summary>
    /// Makes a master request an acknowledgement from its replicas, and returns after 1 ms. On their own, replicas
    /// acknowledge once a second, so the smallest delay could close the fence.
    /// </summary>
    static readonly RedisCommand Prompt = new("WAIT", 99, 1);

    static readonly TimeSpan Interval = FenceWatch.Tick * 1.5;

    /// <summary>
    /// The probe timeout: short enough to lift the fence for an unresponsive replica before it closes.
    /// </summary>
    static readonly TimeSpan AnswerWithin = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// The timeout after a failed probe. It exceeds the connect and handshake timeouts, whose errors distinguish an
    /// unreachable node from a busy server.
    /// </summary>
    static readonly TimeSpan ConnectsWithin = TimeSpan.FromSeconds(2);

    readonly AnswerTimes _answerTimes = new();
    Pulse _pulse = new(server);
    Task<Pulse>? _asking;
    Task _prompting = Task.CompletedTask;
    long _askedAt;
    long _answeredAt;
    long _advancedAt;

    public ServerReference Server => server;

    /// <summary>Returns the latest probe result, and starts the next probe if it is due. Never blocks.</summary>
    public Pulse Advance(RedisCredentials? login)
    {
        var time = ports.Time;
        if (_asking is { IsCompleted: true } asked)
        {
            _asking = null;
            var next = asked.Result;
            _answeredAt = next.Answers ? _askedAt : _answeredAt;
            _advancedAt = next.Info.MasterOffset != _pulse.Info.MasterOffset ? _askedAt : _advancedAt;
            _pulse = next;
        }

        if (_asking is null && time.GetElapsedTime(_askedAt) >= Interval)
        {
            _askedAt = time.GetTimestamp();
            _asking = AskAsync(_pulse, login);
            if (_pulse is { Answers: true, IsPrepared: true, Info.IsMaster: true, MinReplicas: Fence.Raised }
                && _prompting.IsCompleted)
            {
                _prompting = PromptAsync(login);
            }
        }

        return _pulse with
        {
            IsFresh = _pulse.Answers && time.GetElapsedTime(_answeredAt) < AnswerWithin,
            StillFor = time.GetElapsedTime(_advancedAt),
        };
    }

    async Task<Pulse> AskAsync(Pulse last, RedisCredentials? login)
    {
        var knocking = last.Answers ? Task.FromResult(false) : IsNodeAliveAsync();
        var began = ports.Time.GetTimestamp();
        try
        {
            var replies = await ports.Redis.Get(server.Endpoint, $"{server.PodUid}/pulse", login).ExecuteAsync(
                [Info, Config, ClusterCommands.MyId, Role],
                last.Answers ? AnswerWithin : ConnectsWithin,
                CancellationToken.None);
            var took = ports.Time.GetElapsedTime(began);
            if (Read(replies) is not { } pulse)
            {
                return last with { Reach = Reach.Silent };
            }

            _answerTimes.Add(took, pulse.Info);
            return pulse with { FenceClosesWithin = _answerTimes.FenceClosesWithin };
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            var reach = e switch
            {
                RedisServerException => Reach.Busy,
                _ when last.Answers => Reach.Silent,
                RedisConnectionException { IsUnreachable: true } when !await knocking => Reach.Dark,
                RedisTimeoutException when await knocking => Reach.Busy,
                _ => Reach.Silent,
            };
            return last with { Reach = reach, WasBusy = last.WasBusy || reach == Reach.Busy };
        }
    }

    /// <summary>
    /// Whether the node responds twice in a row. A flapping link may fail during the server's handshake.
    /// </summary>
    async Task<bool> IsNodeAliveAsync()
    {
        if (!await KnockAsync())
        {
            return false;
        }

        await Task.Delay(Interval, ports.Time);
        return await KnockAsync();
    }

    /// <summary>
    /// Whether the node accepts or refuses a connection to the startup gate's port. The Redis port is no use for this:
    /// clients can fill a busy server's accept queue, and the kernel then drops further connections. The gate's port is
    /// closed while a server runs, so the kernel refuses there.
    /// </summary>
    async Task<bool> KnockAsync()
    {
        try
        {
            var gate = server.Endpoint with { Port = ClusterPorts.Gate };
            await using var session = await ports.Redis.OpenAsync(gate, null, ConnectsWithin, CancellationToken.None);
            return true;
        }
        catch (RedisException e)
        {
            return e is not RedisConnectionException { IsUnreachable: true };
        }
    }

    /// <summary>Parses a probe's replies; returns null if another pod has the address by now.</summary>
    Pulse? Read(IReadOnlyList<RespValue> replies)
    {
        var info = Info.Read(replies[0]);
        var config = Config.Read(replies[1]);
        return !ServerIdentity.TryRead(info, out var identity, out _) || identity.PodUid != server.PodUid
            ? null
            : new Pulse(server)
            {
                Reach = Reach.Answers,
                Id = ClusterCommands.MyId.Read(replies[2]),
                Info = info,
                MinReplicas = ReadOnlyMarker.Read(config),
                IsPrepared = Fence.IsPrepared(config) && !replies[3].IsError,
                StandsAside = config.GetValueOrDefault(NoFailover) == "yes",
            };
    }

    async Task PromptAsync(RedisCredentials? login)
    {
        try
        {
            await ports.Redis.Get(server.Endpoint, $"{server.PodUid}/prompt", login)
                .ExecuteAsync([Prompt], ConnectsWithin, CancellationToken.None);
        }
        catch (RedisException)
        {
            // The next probe reports the failure.
        }
    }
}
