namespace Slotwise.Redis;

public interface IRedisServers
{
    /// <summary>Returns a server without connecting. The key identifies its process, such as by the pod UID.</summary>
    IRedisServer Get(RedisEndpoint endpoint, string key, RedisCredentials? credentials);

    /// <summary>Opens a dedicated connection. The timeout includes queueing behind other connection attempts.</summary>
    Task<IRedisSession> OpenAsync(RedisEndpoint endpoint, RedisCredentials? credentials, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Closes the connection without waiting for the idle timeout.</summary>
    void Forget(string key);
}

/// <summary>
/// A dedicated connection. It never reconnects, so a server's identity only has to be verified once. It also keeps slow
/// commands (MIGRATE) off the connection that monitors the server.
/// </summary>
public interface IRedisSession : IAsyncDisposable
{
    RedisEndpoint Endpoint { get; }

    /// <summary>Like <see cref="IRedisServer.ExecuteAsync"/>, but a cancellation closes the session.</summary>
    Task<IReadOnlyList<RespValue>> ExecuteAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken);
}
