using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>The clients and helpers that the steps of one reconcile share.</summary>
/// <param name="observation">Supplies the cluster uid that servers must report, and the credentials Secret.</param>
public sealed class StepContext(
    ClusterObservation observation,
    IKubernetesApi kubernetes,
    IRedisServers redis,
    IPasswordSource passwords,
    TimeProvider time)
{
    /// <summary>The timeout for one round trip, with a margin for a busy server.</summary>
    public static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The timeout for probing a lost master's address before a failover. It is short, as the address is usually dead
    /// and clients cannot write meanwhile.
    /// </summary>
    static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(300);

    static readonly RedisCommand<RedisInfo> ServerInfo = ServerCommands.Info("server");
    static readonly RedisCommand<RedisInfo> ReplicationInfo = ServerCommands.Info("replication");

    readonly RedisCredentials? _credentials = Credentials.ForOperator(observation.CredentialsSecret);
    readonly SortedDictionary<string, Task<string?>> _verifications = new(StringComparer.Ordinal);
    int _timeoutClaims;

    public IKubernetesApi Kubernetes => kubernetes;

    public IPasswordSource Passwords => passwords;

    public V1Secret? CredentialsSecret => observation.CredentialsSecret;

    /// <summary>The login with which replicas connect to masters; null while the Secret does not exist.</summary>
    public RedisCredentials? Replication { get; } = Credentials.ForReplication(observation.CredentialsSecret);

    public TimeProvider Time => time;

    public ServerLocks Locks { get; } = new();

    /// <summary>
    /// Lets the masters of these servers' shards accept writes without a replica for a while. A step calls this before
    /// it interrupts replication. It does nothing in a cluster without a <see cref="Fence"/>.
    /// </summary>
    public Func<IReadOnlyList<ServerReference>, Task<bool>> TryLiftFencesAsync { get; init; } =
        _ => Task.FromResult(true);

    /// <summary>Whether a server was observed with TLS on its cluster bus. Its MIGRATE then uses TLS too.</summary>
    public bool EncryptsBus(ServerReference server) =>
        observation.Pods.FirstOrDefault(pod => pod.Name == server.Pod)?.Server is { } seen
        && LinkEncryption.Of(seen.Config) != LinkEncryption.Plain;

    /// <summary>
    /// Returns whether the caller may raise cluster-node-timeout, which only one step per reconcile may. With two, the
    /// first to finish would restore the timeout during the other's migration, and the second would mistake the raised
    /// value for the original one.
    /// </summary>
    public bool TryClaimNodeTimeouts() => Interlocked.Increment(ref _timeoutClaims) == 1;

    /// <summary>
    /// Sends commands to a server, after verifying on the same connection that it is that pod's server and that the
    /// precondition holds.
    /// </summary>
    /// <param name="precondition">Returns why the server's CLUSTER NODES forbids the commands; otherwise null.</param>
    /// <param name="cancellationToken">Stops waiting. Commands that were sent may still be executed.</param>
    public Task<Answer> ExecuteAsync(
        ServerReference server,
        Func<ClusterNodesTable, string?> precondition,
        IReadOnlyList<RedisCommand> commands,
        CancellationToken cancellationToken) =>
        ExecuteAsync(server, [], (nodes, _) => precondition(nodes), commands, cancellationToken);

    /// <summary>Sends commands to a verified server if a precondition holds for the replies to queries.</summary>
    public async Task<Answer> ExecuteAsync(
        ServerReference server,
        IReadOnlyList<RedisCommand> queries,
        Func<ClusterNodesTable, IReadOnlyList<RespValue>, string?> precondition,
        IReadOnlyList<RedisCommand> commands,
        CancellationToken cancellationToken)
    {
        string? reason = null;
        var replies = await redis.Get(server.Endpoint, server.PodUid, _credentials).ExecuteIfAsync(
            [ServerInfo, ClusterCommands.Nodes, .. queries],
            answers =>
            {
                reason = FindIdentityMismatch(server, ServerInfo.Read(answers[0]))
                    ?? precondition(ClusterCommands.Nodes.Read(answers[1]), [.. answers.Skip(2)]);
                return reason is null;
            },
            commands,
            ReplyTimeout,
            cancellationToken);
        return replies is null ? reason! : new Answer(replies);
    }

    /// <summary>Checks a precondition, and changes nothing. Returns why it does not hold; null if it holds.</summary>
    public async Task<string?> CheckAsync(
        ServerReference server,
        IReadOnlyList<RedisCommand> queries,
        Func<ClusterNodesTable, IReadOnlyList<RespValue>, string?> precondition,
        CancellationToken cancellationToken) =>
        await ExecuteAsync(server, queries, precondition, [ServerCommands.Ping], cancellationToken) is string reason
            ? reason
            : null;

    /// <summary>Runs a command with a temporary permission; null if another server has that address.</summary>
    public async Task<RespValue?> QueryWithPermissionAsync(
        ServerReference server, RedisCommand query, CancellationToken cancellationToken) =>
        (await ExecuteAsync(server, _ => null, TemporaryPermissions.Wrap(query), cancellationToken)).Replies?[1];

    /// <summary>Reads INFO replication without verifying the server, so no change may rely on the result.</summary>
    public Task<RedisInfo> ReadReplicationAsync(ServerReference server, CancellationToken cancellationToken) => redis
        .Get(server.Endpoint, server.PodUid, _credentials)
        .ExecuteAsync(ReplicationInfo, ReplyTimeout, cancellationToken);

    /// <summary>Reads CLUSTER NODES without verifying the server, so no change may be based on the result.</summary>
    public Task<ClusterNodesTable> ReadNodesAsync(ServerReference server, CancellationToken cancellationToken) => redis
        .Get(server.Endpoint, server.PodUid, _credentials)
        .ExecuteAsync(ClusterCommands.Nodes, ReplyTimeout, cancellationToken);

    /// <summary>
    /// Opens a separate connection, and verifies that it reaches that pod's server. The caller must dispose it.
    /// </summary>
    public Task<Opened> OpenAsync(ServerReference server, CancellationToken cancellationToken) =>
        OpenAsync(server, _credentials, cancellationToken);

    /// <summary>
    /// Opens a separate, verified connection, trying each of the cluster's certificates in turn, as a reconcile does
    /// when it has no open connection. The server may no longer trust the certificate with which it was last reached.
    /// </summary>
    public Task<Opened> ReopenAsync(
        ServerReference server,
        CancellationToken cancellationToken) => observation.Endpoints.QueryAsync(
            server.Endpoint.Host,
            server.Pod,
            endpoint => OpenAsync(server with { Endpoint = endpoint }, cancellationToken));

    /// <summary>Opens a separate connection without logging in, like a client that has no password.</summary>
    public Task<Opened> OpenAsClientAsync(
        ServerReference server,
        CancellationToken cancellationToken) => OpenAsync(server, login: null, cancellationToken);

    async Task<Opened> OpenAsync(
        ServerReference server,
        RedisCredentials? login,
        CancellationToken cancellationToken)
    {
        var session = await redis.OpenAsync(server.Endpoint, login, ReplyTimeout, cancellationToken);
        string? objection = null;
        try
        {
            var answers = await session.ExecuteAsync([ServerInfo], ReplyTimeout, cancellationToken);
            objection = FindIdentityMismatch(server, ServerInfo.Read(answers[0]));
            return objection ?? new Opened(session);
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
    /// Verifies that the address reaches that pod's server, and returns why not, or null. The result is cached for the
    /// reconcile: steps take milliseconds, and an IP cannot move to another pod without breaking the connection.
    /// </summary>
    public Task<string?> VerifyAsync(ServerReference server, CancellationToken cancellationToken)
    {
        // No lock is needed: steps start one after the other, and call this before their first await.
        if (!_verifications.TryGetValue(server.PodUid, out var verification))
        {
            verification = QueryAsync();
            _verifications[server.PodUid] = verification;
        }

        return verification;

        async Task<string?> QueryAsync()
        {
            try
            {
                var connection = redis.Get(server.Endpoint, server.PodUid, _credentials);
                return FindIdentityMismatch(
                    server, await connection.ExecuteAsync(ServerInfo, ReplyTimeout, cancellationToken));
            }
            catch (Exception e) when (e is RedisConnectionException or RedisServerException)
            {
                return e.Message;
            }
        }
    }

    /// <summary>
    /// Checks whether the server with this node ID is at an address. Returns a description of what answered; null if
    /// nothing or another server did. An error reply, such as LOADING, may be from that server and counts as found.
    /// </summary>
    public async Task<string?> FindServerAtAsync(
        RedisEndpoint endpoint, NodeId nodeId, CancellationToken cancellationToken)
    {
        try
        {
            await using var session = await redis.OpenAsync(endpoint, _credentials, ProbeTimeout, cancellationToken);
            var reply = (await session.ExecuteAsync([ClusterCommands.MyId], ProbeTimeout, cancellationToken))[0];
            return reply.IsError ? $"a server at {endpoint} answers {reply.ErrorText}"
                : ClusterCommands.MyId.Read(reply) == nodeId ? $"{endpoint} answers as server {nodeId} again"
                : null;
        }
        catch (RedisException)
        {
            return null;
        }
    }

    string? FindIdentityMismatch(ServerReference server, RedisInfo info) =>
        !ServerIdentity.TryRead(info, out var identity, out var reason) ? reason
        : identity != new ServerIdentity(observation.ServersUid, server.PodUid)
            ? $"{server.Endpoint} is no longer {server.Pod}"
        : null;
}
