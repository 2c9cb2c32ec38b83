using System.Diagnostics.CodeAnalysis;

namespace Slotwise.Redis;

/// <summary>A pooled server with one connection. Once retired, it still works but closes it after each use.</summary>
[SuppressMessage("Design", "CA1001", Justification = "a semaphore that was never asked for a wait handle holds nothing to dispose")]
sealed class PooledRedisServer(
    RedisEndpoint endpoint,
    RedisCredentials? credentials,
    RedisConnectionOptions options,
    SemaphoreSlim dials,
    Action onDisconnected) : IRedisServer
{
    readonly SemaphoreSlim _gate = new(1);
    readonly Lock _lock = new();
    RedisConnection? _connection;
    bool _isRetired;
    bool _isWatched;
    int _users;
    long _lastUse = options.TimeProvider.GetTimestamp();

    public RedisEndpoint Endpoint => endpoint;

    public RedisCredentials? Credentials => credentials;

    /// <summary>Zero while the connection is in use.</summary>
    public TimeSpan IdleTime
    {
        get
        {
            lock (_lock)
            {
                return _users > 0 ? TimeSpan.Zero : options.TimeProvider.GetElapsedTime(_lastUse);
            }
        }
    }

    public Task<IReadOnlyList<RespValue>> ExecuteAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken) =>
        OnConnectionAsync((connection, deadline) => connection.ExecuteAsync(commands, deadline), timeout, cancellationToken);

    public Task<IReadOnlyList<RespValue>?> ExecuteIfAsync(
        IReadOnlyList<RedisCommand> queries,
        Func<IReadOnlyList<RespValue>, bool> predicate,
        IReadOnlyList<RedisCommand> commands,
        TimeSpan timeout,
        CancellationToken cancellationToken) =>
        // Send the queries and the commands on one connection: a new one could reach a server that was not checked.
        OnConnectionAsync<IReadOnlyList<RespValue>?>(
            async (connection, deadline) => predicate(await connection.ExecuteAsync(queries, deadline))
                ? await connection.ExecuteAsync(commands, deadline)
                : null,
            timeout,
            cancellationToken);

    /// <summary>Closes the connection as soon as nobody uses it.</summary>
    public void Retire()
    {
        lock (_lock)
        {
            _isRetired = true;
            CloseIfUnused();
        }
    }

    async Task<T> OnConnectionAsync<T>(Func<RedisConnection, Deadline, Task<T>> use, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(timeout, options.TimeProvider, cancellationToken);
        lock (_lock)
        {
            _users++;
        }

        try
        {
            await _gate.WaitAsync(deadline.Token);
            try
            {
                return await use(await ConnectAsync(deadline.Token), deadline);
            }
            finally
            {
                _gate.Release();
            }
        }
        catch (OperationCanceledException e)
        {
            throw deadline.ToException(e, endpoint, "no connection", wasSent: false);
        }
        finally
        {
            EndUse();
        }
    }

    // The caller must hold _gate.
    async Task<RedisConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        if (_connection is { IsUsable: true } open)
        {
            return open;
        }

        _connection?.Close();
        await dials.WaitAsync(cancellationToken);
        try
        {
            return _connection = await RedisConnection.ConnectAsync(endpoint, credentials, options, cancellationToken);
        }
        finally
        {
            dials.Release();
        }
    }

    void EndUse()
    {
        RedisConnection? unwatched;
        lock (_lock)
        {
            _users--;
            _lastUse = options.TimeProvider.GetTimestamp();

            // Watch an idle connection for a disconnect, unless it broke during use: its caller has seen that failure.
            unwatched = _users == 0 && !_isRetired && !_isWatched && _connection is { IsClosed: false } ? _connection : null;
            _isWatched |= unwatched is not null;
            CloseIfUnused();
        }

        if (unwatched is not null)
        {
            _ = WatchAsync(unwatched);
        }
    }

    // Detects that the server closed an idle connection. A connection in use needs no watching.
    async Task WatchAsync(RedisConnection connection)
    {
        while (true)
        {
            await connection.WaitForInputAsync();
            lock (_lock)
            {
                if (_users > 0 || _connection != connection)
                {
                    _isWatched = false;
                    return;
                }
            }

            if (!connection.IsUsable)
            {
                lock (_lock)
                {
                    _isWatched = false;
                }

                onDisconnected();
                return;
            }
        }
    }

    // The caller must hold _lock.
    void CloseIfUnused()
    {
        if (_isRetired && _users == 0)
        {
            _connection?.Close();
            _connection = null;
        }
    }
}
