namespace Slotwise.Redis;

/// <summary>A Redis server. All cluster logic uses this interface, so it can run against simulated servers.</summary>
public interface IRedisServer
{
    RedisEndpoint Endpoint { get; }

    /// <summary>
    /// Sends a batch in one write, and returns server errors as ordinary replies. The timeout includes connecting. Sent
    /// commands may run despite a cancellation, and commands of other connections may run in between.
    /// </summary>
    /// <exception cref="RedisConnectionException">The server is unreachable, disconnected or timed out.</exception>
    Task<IReadOnlyList<RespValue>> ExecuteAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>
    /// Sends the commands only if the replies to the queries satisfy the predicate, and otherwise returns null. Both
    /// use one connection and so reach the same process, even if the address has been reassigned.
    /// </summary>
    /// <exception cref="RedisConnectionException">The server is unreachable, disconnected or timed out.</exception>
    Task<IReadOnlyList<RespValue>?> ExecuteIfAsync(
        IReadOnlyList<RedisCommand> queries,
        Func<IReadOnlyList<RespValue>, bool> predicate,
        IReadOnlyList<RedisCommand> commands,
        TimeSpan timeout,
        CancellationToken cancellationToken);
}

public static class RedisServerExtensions
{
    public static async Task<T> ExecuteAsync<T>(
        this IRedisServer server, RedisCommand<T> command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var replies = await server.ExecuteAsync([command], timeout, cancellationToken);
        return command.Read(replies[0]);
    }
}
