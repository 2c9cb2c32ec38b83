namespace Slotwise.Redis;

/// <summary>Keeps one connection per server, opened at first use and closed when idle, forgotten or outdated.</summary>
public sealed class RedisConnectionPool : IRedisServers, IAsyncDisposable
{
    /// <summary>The maximum number of concurrent connection attempts.</summary>
    public const int MaxDials = 256;

    /// <summary>
    /// The idle timeout. It exceeds the reconcile interval of a stable cluster, so the operator stays connected to each
    /// server, and a disconnect is the first sign that the server has exited (<see cref="OnDisconnected"/>).
    /// </summary>
    public static readonly TimeSpan MaxIdle = TimeSpan.FromMinutes(2);

    static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(30);

    readonly RedisConnectionOptions _options;
    readonly SemaphoreSlim _dials = new(MaxDials);
    readonly Dictionary<string, PooledRedisServer> _servers = [];
    readonly Lock _lock = new();
    readonly ITimer _sweeper;
    bool _isDisposed;

    public RedisConnectionPool(RedisConnectionOptions? options = null)
    {
        _options = options ?? RedisConnectionOptions.Default;
        _sweeper = _options.TimeProvider.CreateTimer(_ => Sweep(), null, SweepInterval, SweepInterval);
    }

    /// <summary>Called with a server's key when it closes an idle connection, as on exit. Set it before use.</summary>
    public Action<string>? OnDisconnected { get; set; }

    public IRedisServer Get(RedisEndpoint endpoint, string key, RedisCredentials? credentials)
    {
        PooledRedisServer? replaced;
        PooledRedisServer server;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_servers.TryGetValue(key, out replaced)
                && replaced.Endpoint == endpoint
                && replaced.Credentials == credentials)
            {
                return replaced;
            }

            _servers[key] = server =
                new PooledRedisServer(endpoint, credentials, _options, _dials, () => OnDisconnected?.Invoke(key));
        }

        replaced?.Retire();
        return server;
    }

    public async Task<IRedisSession> OpenAsync(
        RedisEndpoint endpoint, RedisCredentials? credentials, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(timeout, _options.TimeProvider, cancellationToken);
        try
        {
            await _dials.WaitAsync(deadline.Token);
            try
            {
                return await RedisConnection.ConnectAsync(endpoint, credentials, _options, deadline.Token);
            }
            finally
            {
                _dials.Release();
            }
        }
        catch (OperationCanceledException e)
        {
            throw deadline.ToException(e, endpoint, "no connection", wasSent: false);
        }
    }

    public void Forget(string key)
    {
        PooledRedisServer? server;
        lock (_lock)
        {
            _servers.Remove(key, out server);
        }

        server?.Retire();
    }

    /// <summary>Closes all connections. Batches in flight complete first.</summary>
    public async ValueTask DisposeAsync()
    {
        List<PooledRedisServer> servers;
        lock (_lock)
        {
            _isDisposed = true;
            servers = [.. _servers.Values];
            _servers.Clear();
        }

        await _sweeper.DisposeAsync();
        servers.ForEach(server => server.Retire());
    }

    void Sweep()
    {
        List<PooledRedisServer> idle = [];
        lock (_lock)
        {
            foreach (var (key, server) in _servers)
            {
                if (server.IdleTime >= MaxIdle)
                {
                    idle.Add(server);
                    _servers.Remove(key);
                }
            }
        }

        idle.ForEach(server => server.Retire());
    }
}
