using System.Diagnostics;

namespace Slotwise.Data;

/// <summary>The real clock and network.</summary>
public sealed class SystemPlatform : IPlatform
{
    static readonly RedisConnectionOptions Options = new()
    {
        ConnectTimeout = TimeSpan.FromSeconds(3),
        CommandTimeout = TimeSpan.FromSeconds(10),
        IsEvictionExempt = true,
    };

    readonly DateTimeOffset _start = DateTimeOffset.UtcNow;
    readonly Stopwatch _running = Stopwatch.StartNew();

    public static SystemPlatform Instance { get; } = new();

    public DateTimeOffset Now => _start + _running.Elapsed;

    public void Wait(TimeSpan time, CancellationToken token) => token.WaitHandle.WaitOne(time);

    public Task DelayAsync(TimeSpan time, CancellationToken token) => Task.Delay(time, token);

    public void CancelAfter(TimeSpan time, CancellationTokenSource source) => source.CancelAfter(time);

    public async Task<IBulkSession> ConnectAsync(
        RedisEndpoint endpoint, RedisCredentials? login, CancellationToken token) =>
        await RedisConnection.ConnectAsync(endpoint, login, Options, token);
}
