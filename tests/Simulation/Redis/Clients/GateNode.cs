using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Redis.Clients;

/// <summary>What answers in place of a server: a gate with what it waits for, or an archiver with its report.</summary>
sealed class GateNode(RedisWorld world, string from, RedisEndpoint endpoint, RedisCredentials? login) : IRedisServer
{
    static readonly TimeSpan ThereAndBack = TimeSpan.FromMilliseconds(1);

    public RedisEndpoint Endpoint => endpoint;

    public Task<IReadOnlyList<RespValue>> ExecuteAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var replies = new TaskCompletionSource<IReadOnlyList<RespValue>>();
        var find = endpoint.Port == ClusterPorts.Gate ? world.FindGate : world.FindArchiver;
        var isReached = world.Network.Reaches(from, endpoint.Host) && world.Network.Reaches(endpoint.Host, from);
        world.Simulator.After(isReached ? ThereAndBack : timeout, () =>
        {
            if (!isReached)
            {
                replies.SetException(new RedisTimeoutException(endpoint, "no connection"));
            }
            else if (find?.Invoke(endpoint.Host) is { } gate)
            {
                replies.SetResult([.. commands.Select(command => gate(login, command))]);
            }
            else
            {
                replies.SetException(new RedisConnectionException(endpoint, "Connection refused") { IsRefused = true });
            }
        });
        return replies.Task;
    }

    public Task<IReadOnlyList<RespValue>?> ExecuteIfAsync(
        IReadOnlyList<RedisCommand> queries,
        Func<IReadOnlyList<RespValue>, bool> predicate,
        IReadOnlyList<RedisCommand> commands,
        TimeSpan timeout,
        CancellationToken cancellationToken) => throw new NotSupportedException("a gate only tells what it waits for");
}
