using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>The real network, with a clock that can be wrong, and a way to act between two questions.</summary>
sealed class SteeredPorts : IPlatform
{
    static readonly SystemPlatform Real = SystemPlatform.Instance;

    public TimeSpan Shift { get; set; }

    /// <summary>Runs before the server at a port is sampled.</summary>
    public Func<int, Task> BeforeSample { get; set; } = _ => Task.CompletedTask;

    public DateTimeOffset Now => Real.Now + Shift;

    public void Wait(TimeSpan time, CancellationToken token) => Real.Wait(time, token);

    public Task DelayAsync(TimeSpan time, CancellationToken token) => Real.DelayAsync(time, token);

    public void CancelAfter(TimeSpan time, CancellationTokenSource source) => Real.CancelAfter(time, source);

    public async Task<IBulkSession> ConnectAsync(
        RedisEndpoint endpoint, RedisCredentials? login, CancellationToken token) =>
        new SteeredSession(await Real.ConnectAsync(endpoint, login, token), this);

    sealed class SteeredSession(IBulkSession session, SteeredPorts ports) : IBulkSession
    {
        public RedisEndpoint Endpoint => session.Endpoint;

        public async Task<IReadOnlyList<RespValue>> ExecuteAsync(
            IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
        {
            if (commands.Contains(ClusterCommands.Nodes))
            {
                await ports.BeforeSample(Endpoint.Port);
            }

            return await session.ExecuteAsync(commands, timeout, cancellationToken);
        }

        public Stream TakeStream() => session.TakeStream();

        public ValueTask DisposeAsync() => session.DisposeAsync();
    }
}
