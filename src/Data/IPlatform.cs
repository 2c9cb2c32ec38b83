namespace Slotwise.Data;

/// <summary>Abstracts the clock and the network, so that a simulation can replace them.</summary>
public interface IPlatform
{
    /// <summary>The current time. It is monotonic, because a switchover depends on the order of events.</summary>
    DateTimeOffset Now { get; }

    /// <summary>Blocks the thread for a time. Cancellation returns early without throwing.</summary>
    void Wait(TimeSpan time, CancellationToken token);

    Task DelayAsync(TimeSpan time, CancellationToken token);

    void CancelAfter(TimeSpan time, CancellationTokenSource source);

    Task<IBulkSession> ConnectAsync(RedisEndpoint endpoint, RedisCredentials? login, CancellationToken token);
}
