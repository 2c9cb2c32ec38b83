using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;

namespace Slotwise.Gateway;

/// <summary>Tracks the clients of one pod at one IP. While there are any, it checks that the server is alive.</summary>
[SuppressMessage("Design", "CA1001", Justification = "a semaphore without a wait handle holds nothing")]
sealed class ServerLink(string pod, string ip, SettingsFile settings, ServerFinder finder, GatewayLog log)
{
    /// <summary>
    /// The limit on concurrent dials. Hundreds of handshakes would all be slow, and delay the probes.
    /// </summary>
    const int MaxDials = 8;

    static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(5);
    static readonly TimeSpan SlowDial = TimeSpan.FromSeconds(1);
    static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(2);
    static readonly TimeSpan NodeProbeTimeout = TimeSpan.FromSeconds(2.5);

    /// <summary>
    /// How long a Redis server on a reachable node may be unresponsive before the gateway disconnects its clients. It
    /// does so sooner if the cluster marks the server as failed.
    /// </summary>
    static readonly TimeSpan MaxUnresponsive = TimeSpan.FromSeconds(30);

    static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);
    static readonly TimeSpan AvoidedFor = TimeSpan.FromSeconds(5);

    readonly HashSet<ClientConnection> _clients = [];
    readonly SemaphoreSlim _dials = new(MaxDials);
    long _usedAt = TimeProvider.System.GetTimestamp();
    long _failedAt;
    long _timedOutAt;

    public ServerVerifier Verifier { get; } = new(pod, ip, settings, finder);

    public bool HasJustFailed => _failedAt != 0 && TimeProvider.System.GetElapsedTime(_failedAt) < AvoidedFor;

    public bool IsIdle => Clients().Length == 0 && TimeProvider.System.GetElapsedTime(_usedAt) > IdleTimeout;

    public void RecordUse() => _usedAt = TimeProvider.System.GetTimestamp();

    /// <summary>
    /// Opens a server connection for a client. After a timeout, queued attempts fail too, so none waits on a lost pod.
    /// </summary>
    /// <exception cref="RedisException">The pod's server is unreachable, or does not have that node ID.</exception>
    public async Task<Stream> ConnectAsync(NodeId? member, CancellationToken cancellationToken)
    {
        var queuedAt = TimeProvider.System.GetTimestamp();
        await _dials.WaitAsync(cancellationToken);
        var startedAt = TimeProvider.System.GetTimestamp();
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(DialTimeout);
        try
        {
            return _timedOutAt > queuedAt ? throw NoAnswer() : await Verifier.ConnectAsync(member, deadline.Token);
        }
        catch (Exception error) when (error is RedisException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            RecordFailure();
            _timedOutAt = TimeProvider.System.GetElapsedTime(startedAt) > SlowDial ? _failedAt : _timedOutAt;
            throw error as RedisException ?? NoAnswer();
        }
        finally
        {
            _dials.Release();
        }
    }

    public void Add(ClientConnection client)
    {
        lock (_clients)
        {
            _clients.Add(client);
        }
    }

    public void Remove(ClientConnection client)
    {
        RecordUse();
        lock (_clients)
        {
            _clients.Remove(client);
        }
    }

    /// <summary>
    /// Probes the pod's Redis server periodically, and disconnects its clients if it is lost. Returns once no client
    /// has used it for a while.
    /// </summary>
    public async Task WatchAsync(CancellationToken cancellationToken)
    {
        var respondedAt = TimeProvider.System.GetTimestamp();
        while (!IsIdle)
        {
            await Task.Delay(WatchInterval, cancellationToken);
            var (isUnresponsive, isNodeUp) =
                Clients().Length == 0 ? (false, true) : await ProbeAsync(cancellationToken);
            respondedAt = isUnresponsive ? respondedAt : TimeProvider.System.GetTimestamp();
            var loss = !isNodeUp ? "its node does not answer"
                : isUnresponsive && finder.Map.Find(pod) is { HasFailed: true }
                    ? "it does not answer, and the cluster has declared it failed"
                : TimeProvider.System.GetElapsedTime(respondedAt) > MaxUnresponsive
                    ? $"it has not answered for {MaxUnresponsive.TotalSeconds} s"
                : null;
            if (loss is not null && Clients() is { Length: > 0 } clients)
            {
                log.ServerLost(pod, ip, loss);
                RecordFailure();
                Array.ForEach(clients, client => client.Abort());
            }
        }
    }

    /// <summary>
    /// Probes the Redis server, and whether its Kubernetes node is up. A live node resets the connections of a dead
    /// server; a lost node cannot.
    /// </summary>
    async Task<(bool IsUnresponsive, bool IsNodeUp)> ProbeAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Verifier.CheckAsync().WaitAsync(cancellationToken);
            return (false, true);
        }
        catch (RedisException error)
        {
            return (error is RedisTimeoutException, await IsNodeUpAsync(cancellationToken));
        }
    }

    async Task<bool> IsNodeUpAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var socket = await TcpSockets.ConnectAsync(
                ip, settings.Current.ServerPort, NodeProbeTimeout, cancellationToken);
            return true;
        }
        catch (SocketException error)
        {
            return error.SocketErrorCode is not (SocketError.TimedOut or SocketError.HostUnreachable or SocketError.NetworkUnreachable or SocketError.HostDown);
        }
    }

    void RecordFailure() => _failedAt = TimeProvider.System.GetTimestamp();

    RedisTimeoutException NoAnswer() => new(new RedisEndpoint(ip, settings.Current.ServerPort), "no answer in time");

    ClientConnection[] Clients()
    {
        lock (_clients)
        {
            return [.. _clients];
        }
    }
}
