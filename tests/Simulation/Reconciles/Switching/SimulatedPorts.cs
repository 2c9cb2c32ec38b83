using Slotwise.Data;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Switching;

/// <summary>
/// The clock and the network of one follower. The follower's code blocks, so the rest of the world runs inside of each
/// request and each wait.
/// </summary>
/// <param name="atPoint">Called wherever something may end.</param>
sealed class SimulatedPorts(SwitchoverWorld world, Action atPoint) : IPlatform
{
    /// <summary>The simulated servers have no hashes, so this field of the report has a key of its own.</summary>
    const string NumberKey = $"{{{FollowKeys.Report}}}follower";

    public DateTimeOffset Now => world.Now;

    public void Wait(TimeSpan time, CancellationToken token)
    {
        atPoint();
        world.Pass(time.TotalSeconds);
    }

    public Task DelayAsync(TimeSpan time, CancellationToken token)
    {
        this.Sleep(time, token);
        return Task.CompletedTask;
    }

    /// <summary>The source may have been disposed by then.</summary>
    public void CancelAfter(TimeSpan time, CancellationTokenSource source) =>
        world.Case.Simulator.After(time, () => Record.Exception(source.Cancel));

    public Task<IBulkSession> ConnectAsync(RedisEndpoint endpoint, RedisCredentials? login, CancellationToken token)
    {
        if (world.SourceServers.FirstOrDefault(one => one.Name == endpoint.Host) is { } played)
        {
            var client = played.Accept();
            return Open(() => played.IsUp && played.Has(client), command => played.Answer(client, command));
        }

        var server = world.Case.Servers.FirstOrDefault(one => one.Address == endpoint.Host);
        return Open(() => server is { IsRunning: true }, command => Answer(server!, command));

        Task<IBulkSession> Open(Func<bool> isAlive, Func<RedisCommand, RespValue> answer) =>
            Task.FromResult<IBulkSession>(new Session(endpoint, isAlive, answer, Travel));
    }

    static RespValue Text(string text) => RespValue.Text(text);

    /// <summary>As report.lua.</summary>
    static RespValue WriteReport(ServerProcess server, RedisCommand call)
    {
        if (int.Parse(server.Get(NumberKey) ?? "0", null) > int.Parse(call.ArgumentText(4), null)
            || (call.Arguments.Length > 7 && call.ArgumentText(7) != (server.Get(FollowKeys.Report) ?? "")))
        {
            return RespValue.Integer(0);
        }

        server.Set(NumberKey, call.ArgumentText(4));
        server.Set(FollowKeys.Report, call.ArgumentText(5));
        return RespValue.Integer(1);
    }

    void Travel()
    {
        atPoint();
        world.Pass(0.002 * world.Random.NextDouble());
    }

    RespValue Answer(ServerProcess server, RedisCommand command) => command.Name switch
    {
        "SCRIPT" or "SCRIPT LOAD" => RespValue.Ok,
        "HGETALL" or "EVALSHA" when !server.View.IsMaster => RespValue.Error("MOVED 0 elsewhere"),
        "EVALSHA" when server.IsOpen() => RespValue.Error("NOPERM the cluster is promoted"),
        "EVALSHA" => WriteReport(server, command),
        "HGETALL" when server.Get(FollowKeys.Report) is { } json =>
            RespValue.Array(Text("follower"), Text(server.Get(NumberKey)!), Text(FollowReport.Field), Text(json)),
        _ => world.Case.Ask(server, command)[0],
    };

    sealed record Session(
        RedisEndpoint Endpoint, Func<bool> IsAlive, Func<RedisCommand, RespValue> Answer, Action Travel) : IBulkSession
    {
        public Task<IReadOnlyList<RespValue>> ExecuteAsync(
            IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
        {
            Cross(cancellationToken);
            IReadOnlyList<RespValue> replies = [.. commands.Select(Answer)];
            Cross(cancellationToken);
            return Task.FromResult(replies);
        }

        public Stream TakeStream() => throw new NotSupportedException("the feed is played");

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        void Cross(CancellationToken token)
        {
            Travel();
            token.ThrowIfCancellationRequested();
            if (!IsAlive())
            {
                throw new RedisConnectionException(Endpoint, "the connection ended");
            }
        }
    }
}
