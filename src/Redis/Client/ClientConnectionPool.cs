namespace Slotwise.Redis;

/// <summary>The connections of a cluster client: one for each call that is under way, and those that wait for the next.</summary>
sealed class ClientConnectionPool : IAsyncDisposable
{
    static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(30);

    readonly RedisClusterClientOptions _options;
    readonly RedisCredentials? _credentials;
    readonly Lock _lock = new();
    readonly Dictionary<RedisEndpoint, List<PooledConnection>> _idle = [];
    readonly ITimer _sweeper;
    bool _isDisposed;

    public ClientConnectionPool(RedisClusterClientOptions options, RedisCredentials? credentials)
    {
        _options = options;
        _credentials = credentials;
        _sweeper = Time.CreateTimer(_ => Sweep(), null, SweepInterval, SweepInterval);
    }

    TimeProvider Time => _options.Connection.TimeProvider;

    /// <summary>A connection for the caller alone, to be given back to <see cref="Return"/>.</summary>
    public async Task<PooledConnection> RentAsync(RedisEndpoint endpoint, CancellationToken cancellationToken)
    {
        while (TakeIdle(endpoint) is { } idle)
        {
            if (idle.IsUsable)
            {
                return idle;
            }

            idle.Close();
        }

        return new PooledConnection(endpoint, await OpenAsync(endpoint, cancellationToken));
    }

    /// <summary>A connection that the caller closes.</summary>
    public Task<RedisConnection> OpenAsync(RedisEndpoint endpoint, CancellationToken cancellationToken) =>
        RedisConnection.ConnectAsync(_options.Remap(endpoint), _credentials, _options.Connection, cancellationToken);

    public void Return(PooledConnection connection)
    {
        lock (_lock)
        {
            if (_isDisposed || !connection.IsUsable)
            {
                connection.Close();
                return;
            }

            if (!_idle.TryGetValue(connection.Endpoint, out var idle))
            {
                _idle[connection.Endpoint] = idle = [];
            }

            connection.IdleSince = Time.GetTimestamp();
            idle.Add(connection);
        }
    }

    /// <summary>Closes idle connections now, the others when they are given back.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
            CloseIdle(_ => true);
        }

        await _sweeper.DisposeAsync();
    }

    // The one used last is the one most likely to be alive, and those that are not needed grow old.
    PooledConnection? TakeIdle(RedisEndpoint endpoint)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (!_idle.TryGetValue(endpoint, out var idle) || idle.Count == 0)
            {
                return null;
            }

            var last = idle[^1];
            idle.RemoveAt(idle.Count - 1);
            return last;
        }
    }

    void Sweep()
    {
        lock (_lock)
        {
            CloseIdle(idle => !idle.IsUsable || Time.GetElapsedTime(idle.IdleSince) >= RedisConnectionPool.MaxIdle);
        }
    }

    void CloseIdle(Predicate<PooledConnection> isOver)
    {
        foreach (var connections in _idle.Values)
        {
            foreach (var connection in connections.FindAll(isOver))
            {
                connections.Remove(connection);
                connection.Close();
            }
        }
    }
}
