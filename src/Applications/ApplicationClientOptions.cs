namespace Slotwise.Applications;

public sealed record ApplicationClientOptions
{
    public static readonly ApplicationClientOptions Default = new();

    /// <summary>The connection options. Timeouts are longer than the operator's, as a client prefers to wait.</summary>
    public RedisConnectionOptions Connection { get; init; } = new()
    {
        ConnectTimeout = TimeSpan.FromSeconds(1),
        CommandTimeout = TimeSpan.FromSeconds(5),
    };

    /// <summary>The timeout of one call, including all redirections and retries. The default is 10 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Maps an announced address to the one to connect to, such as a port-forward.</summary>
    public Func<RedisEndpoint, RedisEndpoint> Remap { get; init; } = announced => announced;

    /// <summary>Finds new seeds when no known server responds, such as after all of them changed addresses.</summary>
    public Func<CancellationToken, Task<IReadOnlyList<RedisEndpoint>>> FindSeedsAsync { get; init; } =
        _ => Task.FromResult<IReadOnlyList<RedisEndpoint>>([]);
}
