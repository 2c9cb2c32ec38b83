using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>Probes one server five times a second, on dedicated connections that no reconcile can block.</summary>
sealed class ServerProbe(ServerReference server, FenceDependencies services)
{
    const string NoFailover = "cluster-replica-no-failover";

    public static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "replication");
    public static readonly RedisCommand Role = new("ROLE");

    public static readonly RedisCommand<IReadOnlyDictionary<string, string>> Config =
        ServerCommands.ConfigGet([ReadOnlyMarker.Directive, NoFailover, .. Fence.PeriodDirectives]);

    /// <summary>
    /// Makes a master request an acknowledgement from its replicas, and returns after 1 ms. On their own, replicas
    /// acknowledge once a second, so the smallest delay could exceed min-replicas-max-lag and block writes.
    /// </summary>
    static readonly RedisCommand RequestAck = new("WAIT", 99, 1);

    static readonly TimeSpan Interval = FenceWatch.Tick * 1.5;

    /// <summary>
    /// The probe timeout: short enough to notice an unresponsive replica, and clear its master's min-replicas-to-write,
    /// before the master starts to reject writes.
    /// </summary>
    static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// The timeout for probing a server that failed its last probe. It exceeds the connect and handshake timeouts,
    /// whose errors distinguish an unreachable node from a busy server.
    /// </summary>
    static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    readonly ResponseTimes _responseTimes = new();
    ProbeSample _result = new(server);
    Task<ProbeSample>? _probing;
    Task _ackRequest = Task.CompletedTask;
    long _probedAt;
    long _answeredAt;
    long _advancedAt;

    public ServerReference Server => server;

    /// <summary>Returns the latest probe result, and starts the next probe if it is due. Never blocks.</summary>
    public ProbeSample Advance(RedisCredentials? login)
    {
        var time = services.Time;
        if (_probing is { IsCompleted: true } completed)
        {
            _probing = null;
            var next = completed.Result;
            _answeredAt = next.Answers ? _probedAt : _answeredAt;
            _advancedAt = next.Info.MasterOffset != _result.Info.MasterOffset ? _probedAt : _advancedAt;
            _result = next;
        }

        if (_probing is null && time.GetElapsedTime(_probedAt) >= Interval)
        {
            _probedAt = time.GetTimestamp();
            _probing = ProbeAsync(_result, login);
            if (_result is { Answers: true, IsPrepared: true, Info.IsMaster: true, MinReplicas: Fence.MinReplicas }
                && _ackRequest.IsCompleted)
            {
                _ackRequest = RequestAckAsync(login);
            }
        }

        return _result with
        {
            IsFresh = _result.Answers && time.GetElapsedTime(_answeredAt) < ProbeTimeout,
            OffsetUnchangedFor = time.GetElapsedTime(_advancedAt),
        };
    }

    async Task<ProbeSample> ProbeAsync(ProbeSample last, RedisCredentials? login)
    {
        var nodeCheck = last.Answers ? Task.FromResult(false) : IsNodeAliveAsync();
        var began = services.Time.GetTimestamp();
        try
        {
            var replies = await services.Redis.Get(server.Endpoint, $"{server.PodUid}/pulse", login).ExecuteAsync(
                [Info, Config, ClusterCommands.MyId, Role],
                last.Answers ? ProbeTimeout : ConnectTimeout,
                CancellationToken.None);
            var took = services.Time.GetElapsedTime(began);
            if (Read(replies) is not { } result)
            {
                return last with { Reachability = Reachability.Unresponsive };
            }

            _responseTimes.Add(took, result.Info);
            return result with { FenceClosesWithin = _responseTimes.FenceClosesWithin };
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            var reachability = e switch
            {
                RedisServerException => Reachability.Busy,
                _ when last.Answers => Reachability.Unresponsive,
                RedisConnectionException { IsUnreachable: true } when !await nodeCheck => Reachability.NodeUnreachable,
                RedisTimeoutException when await nodeCheck => Reachability.Busy,
                _ => Reachability.Unresponsive,
            };
            var wasBusy = last.WasBusy || reachability == Reachability.Busy;
            return last with { Reachability = reachability, WasBusy = wasBusy };
        }
    }

    /// <summary>
    /// Whether the Kubernetes node responds to two connection attempts in a row. One is not enough, as a flapping link
    /// may have been down just during the handshake with the server.
    /// </summary>
    async Task<bool> IsNodeAliveAsync()
    {
        if (!await TryConnectAsync())
        {
            return false;
        }

        await Task.Delay(Interval, services.Time);
        return await TryConnectAsync();
    }

    /// <summary>
    /// Returns true if the node responds to a connection attempt, whether it accepts or refuses it. The attempt goes to
    /// the port of gate.sh, which is closed while a server runs, so the kernel refuses there. The Redis port is no use:
    /// clients can fill a busy server's accept queue, and the kernel then drops further connections.
    /// </summary>
    async Task<bool> TryConnectAsync()
    {
        try
        {
            var gate = server.Endpoint with { Port = ClusterPorts.Gate };
            await using var session =
                await services.Redis.OpenAsync(gate, null, ConnectTimeout, CancellationToken.None);
            return true;
        }
        catch (RedisException e)
        {
            return e is not RedisConnectionException { IsUnreachable: true };
        }
    }

    /// <summary>Parses a probe's replies; returns null if another pod has the address by now.</summary>
    ProbeSample? Read(IReadOnlyList<RespValue> replies)
    {
        var info = Info.Read(replies[0]);
        var config = Config.Read(replies[1]);
        return !ServerIdentity.TryRead(info, out var identity, out _) || identity.PodUid != server.PodUid
            ? null
            : new ProbeSample(server)
            {
                Reachability = Reachability.Answers,
                Id = ClusterCommands.MyId.Read(replies[2]),
                Info = info,
                MinReplicas = ReadOnlyMarker.Read(config),
                IsPrepared = Fence.IsPrepared(config) && !replies[3].IsError,
                IsIneligible = config.GetValueOrDefault(NoFailover) == "yes",
            };
    }

    async Task RequestAckAsync(RedisCredentials? login)
    {
        try
        {
            await services.Redis.Get(server.Endpoint, $"{server.PodUid}/prompt", login)
                .ExecuteAsync([RequestAck], ConnectTimeout, CancellationToken.None);
        }
        catch (RedisException)
        {
            // Ignore a failed WAIT: the next probe of this server reports the failure.
        }
    }
}
