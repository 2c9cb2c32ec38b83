using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Queries a pod's server for its state, or the pod's gate.sh for why the server has not started. An unreachable server
/// is a result, not an error.
/// </summary>
/// <param name="clusterUid">The cluster to which each server must prove to belong.</param>
/// <param name="serverEndpoints">The ports and TLS settings to try.</param>
/// <param name="credentials">The operator's login; null while the Secret does not exist.</param>
/// <param name="config">The CONFIG GET for the directives that a reconcile compares.</param>
/// <param name="listsUsers">Whether to send ACL LIST too.</param>
sealed class ServerObserver(
    IRedisServers redis,
    string clusterUid,
    ServerEndpoints serverEndpoints,
    RedisCredentials? credentials,
    RedisCommand<IReadOnlyDictionary<string, string>> config,
    bool listsUsers,
    CancellationToken cancellationToken)
{
    /// <summary>A server that takes longer to answer counts as unreachable in this reconcile.</summary>
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1.5);

    const string CrashLoop = "CrashLoopBackOff";

    static readonly string[] Sections =
        ["server", "clients", "memory", "persistence", "replication", "keyspace", "modules", "errorstats"];

    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info(Sections);
    static readonly RedisCommand<RedisInfo> InfoWithCounters = ServerCommands.Info([.. Sections, "cpu", "stats"]);

    /// <summary>This query and the next are answered by gate.sh itself, while it delays the server's start.</summary>
    static readonly RedisCommand GetWaitReason = new("GET", "waits");
    static readonly RedisCommand GetExitedPredecessor = new("GET", "outlived");

    readonly ClusterNodesLineCache _lines = new();

    public bool WantsCounters { get; init; }

    public async Task<PodObservation> QueryAsync(PodObservation pod)
    {
        if (FindReasonToSkip(pod) is { } reason)
        {
            return pod with { WhyNoAnswer = reason };
        }

        try
        {
            return await serverEndpoints.QueryAsync(pod.Address!, pod.Name, endpoint =>
                QueryServerAsync(pod with { Endpoint = endpoint }, redis.Get(endpoint, pod.Uid, credentials)));
        }
        catch (Exception e) when (e is RedisConnectionException or RedisServerException or FormatException)
        {
            var endpoints = serverEndpoints.Of(pod.Address!, pod.Name);
            return await QueryGateAsync(pod, endpoints) ?? pod with
            {
                Endpoint = endpoints[0],
                WhyNoAnswer = e.Message,
                IsLoading = e is RedisServerException { Code: "LOADING" },
                ScriptKillCommand = e is RedisServerException { Code: "BUSY" } busy
                    ? ServerCommands.SuggestedKillCommand(busy)
                    : null,
                RefusesConnections = e is RedisConnectionException { IsRefused: true },
                IsUnresponsive =
                    e is RedisTimeoutException and ({ DuringHandshake: true } or { MayHaveExecuted: true }),
            };
        }
    }

    /// <summary>
    /// Returns why a pod's server is known to be absent, so that no reconcile waits for it; null if it should be
    /// queried.
    /// </summary>
    string? FindReasonToSkip(PodObservation pod) => pod switch
    {
        { Address: null or "" } => WhyWaiting(pod) ?? "the pod has no address yet",
        { HasExited: true, RanOutOfMemory: true } => $"{OomKill.Message}: {OomKill.Remedy}",
        { Container.State.Terminated: { } exit } =>
            $"its container terminated: {exit.Reason ?? $"exit code {exit.ExitCode}"}",
        { Container.State.Waiting: not null } => WhyWaiting(pod),
        _ when credentials is null => "the Secret with the operator's password does not exist yet",
        _ => null,
    };

    static string? WhyWaiting(PodObservation pod)
    {
        if (pod.Container is not { State.Waiting: { Reason: { } reason } waiting } container)
        {
            return null;
        }

        // For a crash-looping container, the termination message has the cause; the kubelet only reports the backoff.
        var log = TerminationLog.Of(container.LastState?.Terminated);
        string?[] parts = reason == CrashLoop && log.Length > 0 ? [reason, log] : [reason, waiting.Message, log];
        return string.Join(": ", parts.Where(part => !string.IsNullOrEmpty(part)));
    }

    async Task<PodObservation> QueryServerAsync(PodObservation pod, IRedisServer connection)
    {
        RedisCommand[] commands =
        [
            WantsCounters ? InfoWithCounters : Info,
            ClusterCommands.Info, ClusterCommands.Nodes, SlotJobCommands.Method, config,
            .. listsUsers ? [ServerCommands.AclList] : Array.Empty<RedisCommand>(),
        ];
        var replies = await connection.ExecuteAsync(commands, ReplyTimeout, cancellationToken);
        var info = Info.Read(replies[0]);
        if (!ServerIdentity.TryRead(info, out var identity, out var reason))
        {
            return pod with { WhyNoAnswer = reason };
        }

        if (identity != new ServerIdentity(clusterUid, pod.Uid))
        {
            var other = $"{identity.PodUid} of cluster {identity.ClusterUid}";
            return pod with { WhyNoAnswer = $"{connection.Endpoint} answers, but as another pod ({other})" };
        }

        var nodes = _lines.Read(replies[2]);
        if (nodes.Myself is null)
        {
            return pod with { WhyNoAnswer = "the server does not list itself in CLUSTER NODES" };
        }

        var method = SlotJobCommands.Method.Read(replies[3]);
        var clusterInfo = ClusterCommands.Info.Read(replies[1]);
        var directives = config.Read(replies[4]);
        var masterAuth = directives.GetValueOrDefault(Credentials.MasterAuthDirective);
        var server = new ServerObservation(identity, info, clusterInfo, nodes)
        {
            Config = masterAuth is null ? directives : WithoutPassword(directives),
            MasterAuthHash = masterAuth is null ? null : ClientUsers.Hash(masterAuth),
            MoveMethod = method,
            Volume = VolumeReport.Read(directives, info),
            Jobs = await QueryJobsAsync(connection, method),
            Users = listsUsers && replies[5].ErrorCode != "NOPERM"
                ? [.. ServerCommands.AclList.Read(replies[5]).Select(AclUser.Parse).OfType<AclUser>()]
                : null,
        };
        return pod with { Server = server };
    }

    static SortedDictionary<string, string> WithoutPassword(IReadOnlyDictionary<string, string> directives) => new(
        directives.Where(directive => directive.Key != Credentials.MasterAuthDirective).ToDictionary(),
        StringComparer.Ordinal);

    /// <summary>Reads the slot migration jobs in a second round trip, only from servers that support them.</summary>
    async Task<IReadOnlyList<SlotMoveJob>> QueryJobsAsync(IRedisServer connection, SlotMoveMethod method) =>
        method switch
        {
            SlotMoveMethod.ValkeyJob =>
                await connection.ExecuteAsync(SlotJobCommands.ValkeyJobs, ReplyTimeout, cancellationToken),
            SlotMoveMethod.RedisTask =>
                await connection.ExecuteAsync(SlotJobCommands.RedisTasks, ReplyTimeout, cancellationToken),
            _ => [],
        };

    /// <summary>
    /// Queries gate.sh for why it delays the server's start; null if it does not answer. It can only be active in a
    /// container that is running and has not passed its startup probe.
    /// </summary>
    async Task<PodObservation?> QueryGateAsync(PodObservation pod, IReadOnlyList<RedisEndpoint> endpoints)
    {
        if (pod.Container is not { State.Running: not null, Started: false })
        {
            return null;
        }

        foreach (var endpoint in endpoints.DistinctBy(endpoint => endpoint.Port))
        {
            if (await QueryGateAsync(pod with { Endpoint = endpoint }) is { } answer)
            {
                return answer;
            }
        }

        return null;
    }

    async Task<PodObservation?> QueryGateAsync(PodObservation pod)
    {
        var gate = redis.Get(pod.Endpoint!.Value with { Port = ClusterPorts.Gate }, pod.Uid + "/gate", credentials);
        try
        {
            RedisCommand[] queries = [Info, GetWaitReason, GetExitedPredecessor];
            var replies = await gate.ExecuteAsync(queries, ReplyTimeout, cancellationToken);
            var isGate = new ServerIdentity(clusterUid, pod.Uid).IsGate(Info.Read(replies[0]));
            return isGate && replies[1].AsText() is { Length: > 0 } waitsFor
                ? pod with { WhyNoAnswer = waitsFor, IsAtGate = true, ExitedPredecessor = replies[2].AsText() }
                : null;
        }
        catch (Exception e) when (e is RedisConnectionException or RedisServerException or FormatException)
        {
            return null;
        }
    }
}
