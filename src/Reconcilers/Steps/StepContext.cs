using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>What the steps of one pass work with.</summary>
/// <param name="observation">The cluster to which every server must prove to belong, and the Secret to log in.</param>
/// <param name="kubernetes">The API server.</param>
/// <param name="redis">The Redis nodes.</param>
/// <param name="passwords">Makes new passwords.</param>
/// <param name="time">The clock.</param>
public sealed class StepContext(
    ClusterObservation observation,
    IKubernetesApi kubernetes,
    IRedisNodes redis,
    IPasswordSource passwords,
    TimeProvider time)
{
    /// <summary>For one question and its answer, with a margin for a busy server.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// For an address at which most often no server is left, while clients cannot write until the step goes on.
    /// </summary>
    static readonly TimeSpan FindTimeout = TimeSpan.FromMilliseconds(300);

    static readonly RedisCommand<RedisInfo> WhoAreYou = ServerCommands.Info("server");

    readonly RedisCredentials? _credentials = Credentials.ForOperator(observation.CredentialsSecret);
    readonly SortedDictionary<string, Task<string?>> _proofs = new(StringComparer.Ordinal);
    int _timeoutClaims;

    public IKubernetesApi Kubernetes => kubernetes;

    public IPasswordSource Passwords => passwords;

    public V1Secret? CredentialsSecret => observation.CredentialsSecret;

    /// <summary>The login of Redis nodes at each other; null while the Secret does not exist.</summary>
    public RedisCredentials? Replication { get; } = Credentials.ForReplication(observation.CredentialsSecret);

    public TimeProvider Time => time;

    public SharedServers Sharing { get; } = new();

    /// <summary>
    /// Has the masters of these servers' shards take writes without a replica for a while. A step calls it before it
    /// interrupts replication. It does nothing in a cluster without a <see cref="Fence"/>.
    /// </summary>
    public Func<IReadOnlyList<ServerReference>, Task<bool>> TryLiftFencesAsync { get; init; } =
        _ => Task.FromResult(true);

    /// <summary>
    /// Whether the caller may raise cluster-node-timeout. Only one step of a pass may: of two, the first to end would
    /// restore the timeout in the middle of the other's move, and the second would take the raised value for the
    /// original one.
    /// </summary>
    public bool TryClaimNodeTimeouts() => Interlocked.Increment(ref _timeoutClaims) == 1;

    /// <summary>
    /// Sends commands to a server after it has proved, on the same connection, to be the server of that pod, and the
    /// precondition holds.
    /// </summary>
    /// <param name="server">The server.</param>
    /// <param name="precondition">
    /// Returns why its view of the cluster forbids the commands; null if it allows them.
    /// </param>
    /// <param name="commands">What to send.</param>
    /// <param name="cancellationToken">Stops waiting. Commands that were sent may still be carried out.</param>
    /// <returns>The replies, or why nothing was sent.</returns>
    public Task<(IReadOnlyList<RespValue>? Replies, string Reason)> ExecuteAsync(
        ServerReference server,
        Func<ClusterNodesTable, string?> precondition,
        IReadOnlyList<RedisCommand> commands,
        CancellationToken cancellationToken) =>
        ExecuteAsync(server, [], (nodes, _) => precondition(nodes), commands, cancellationToken);

    /// <summary>The same, with a precondition that also depends on the answers to further questions.</summary>
    public async Task<(IReadOnlyList<RespValue>? Replies, string Reason)> ExecuteAsync(
        ServerReference server,
        IReadOnlyList<RedisCommand> questions,
        Func<ClusterNodesTable, IReadOnlyList<RespValue>, string?> precondition,
        IReadOnlyList<RedisCommand> commands,
        CancellationToken cancellationToken)
    {
        string? reason = null;
        var replies = await redis.Get(server.Endpoint, server.PodUid, _credentials).ExecuteIfAsync(
            [WhoAreYou, ClusterCommands.Nodes, .. questions],
            answers =>
            {
                reason = WhyNotThatPod(server, WhoAreYou.Read(answers[0]))
                    ?? precondition(ClusterCommands.Nodes.Read(answers[1]), [.. answers.Skip(2)]);
                return reason is null;
            },
            commands,
            AnswerTimeout,
            cancellationToken);
        return (replies, reason ?? "");
    }

    /// <summary>Checks a precondition, and changes nothing. Returns why it does not hold; null if it holds.</summary>
    public async Task<string?> CheckAsync(
        ServerReference server,
        IReadOnlyList<RedisCommand> questions,
        Func<ClusterNodesTable, IReadOnlyList<RespValue>, string?> precondition,
        CancellationToken cancellationToken)
    {
        var (replies, reason) =
            await ExecuteAsync(server, questions, precondition, [ServerCommands.Ping], cancellationToken);
        return replies is null ? reason : null;
    }

    /// <summary>Asks whoever has the server's address, without a proof: no change may rest on the answer.</summary>
    public Task<ClusterNodesTable> ReadNodesAsync(ServerReference server, CancellationToken cancellationToken) => redis
        .Get(server.Endpoint, server.PodUid, _credentials)
        .ExecuteAsync(ClusterCommands.Nodes, AnswerTimeout, cancellationToken);

    /// <summary>
    /// Opens a separate connection to a server, on which it proves to be the server of that pod. The caller closes it.
    /// </summary>
    /// <returns>The session, or why there is none.</returns>
    public Task<(IRedisSession? Session, string Reason)> OpenAsync(
        ServerReference server,
        CancellationToken cancellationToken) => OpenAsync(server, _credentials, cancellationToken);

    /// <summary>
    /// The same, with each of the cluster's certificates in turn, as a pass does without an open connection. The server
    /// may have stopped trusting the certificate with which it was last reached.
    /// </summary>
    public Task<(IRedisSession? Session, string Reason)> OpenAnewAsync(
        ServerReference server,
        CancellationToken cancellationToken) => observation.Doors.AskAsync(
            server.Endpoint.Host,
            server.Pod,
            endpoint => OpenAsync(server with { Endpoint = endpoint }, cancellationToken));

    /// <summary>Opens a separate connection, and logs in as clients do that have no password.</summary>
    public Task<(IRedisSession? Session, string Reason)> OpenAsClientAsync(
        ServerReference server,
        CancellationToken cancellationToken) => OpenAsync(server, login: null, cancellationToken);

    async Task<(IRedisSession? Session, string Reason)> OpenAsync(
        ServerReference server,
        RedisCredentials? login,
        CancellationToken cancellationToken)
    {
        var session = await redis.OpenAsync(server.Endpoint, login, AnswerTimeout, cancellationToken);
        string? objection = null;
        try
        {
            var answers = await session.ExecuteAsync([WhoAreYou], AnswerTimeout, cancellationToken);
            objection = WhyNotThatPod(server, WhoAreYou.Read(answers[0]));
            return objection is null ? (session, "") : (null, objection);
        }
        catch (RedisException e)
        {
            objection = e.Message;
            throw;
        }
        finally
        {
            if (objection is not null)
            {
                await session.DisposeAsync();
            }
        }
    }

    /// <summary>
    /// Has a server prove to be the server of that pod; null if it did, else why not. It is asked once in a pass: steps
    /// take milliseconds, and an address does not pass to another pod without breaking the connection.
    /// </summary>
    public Task<string?> VerifyAsync(ServerReference server, CancellationToken cancellationToken)
    {
        // No lock: steps start one after the other, and call this before they wait for anything.
        if (!_proofs.TryGetValue(server.PodUid, out var proof))
        {
            proof = AskAsync();
            _proofs[server.PodUid] = proof;
        }

        return proof;

        async Task<string?> AskAsync()
        {
            try
            {
                var node = redis.Get(server.Endpoint, server.PodUid, _credentials);
                return WhyNotThatPod(server, await node.ExecuteAsync(WhoAreYou, AnswerTimeout, cancellationToken));
            }
            catch (Exception e) when (e is RedisConnectionException or RedisServerException)
            {
                return e.Message;
            }
        }
    }

    /// <summary>
    /// Looks for a node at an address where it may be. Returns what answers, for messages; null if nothing does, or
    /// another node. A server that only returns an error, such as LOADING, may be the node.
    /// </summary>
    public async Task<string?> FindNodeAtAsync(RedisEndpoint endpoint, NodeId node, CancellationToken cancellationToken)
    {
        try
        {
            await using var session = await redis.OpenAsync(endpoint, _credentials, FindTimeout, cancellationToken);
            var reply = (await session.ExecuteAsync([ClusterCommands.MyId], FindTimeout, cancellationToken))[0];
            return reply.IsError ? $"a server at {endpoint} answers {reply.ErrorText}"
                : ClusterCommands.MyId.Read(reply) == node ? $"{endpoint} answers as server {node} again"
                : null;
        }
        catch (RedisException)
        {
            return null;
        }
    }

    string? WhyNotThatPod(ServerReference server, RedisInfo info) =>
        !ServerIdentity.TryRead(info, out var identity, out var reason) ? reason
        : identity != new ServerIdentity(observation.ServersUid, server.PodUid)
            ? $"{server.Endpoint} is no longer {server.Pod}"
        : null;
}
