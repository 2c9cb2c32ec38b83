using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers;

/// <summary>redis-cli as the scripts use it: a connection for each question, by TLS if the pod's files say so, and silence where there is no answer.</summary>
sealed class ScriptClient(IRedisServers nodes, ContainerStart start, string password)
{
    readonly RedisTls? _tls = StartFiles.ReadTls(start);

    public static int PortFor(RedisTls? tls) => tls is null ? ClusterPorts.Data : ClusterPorts.Tls;

    /// <summary>Whether a server would answer.</summary>
    public static bool IsAdmitted(ServerProcess server, RedisTls? tls) => server.ListensOn(PortFor(tls)) && server.Tls.Admits(PortFor(tls), tls);

    public async Task<IReadOnlyList<RespValue>?> AskAsync(string address, TimeSpan timeout, params RedisCommand[] commands)
    {
        try
        {
            var endpoint = new RedisEndpoint(address, PortFor(_tls)) { Tls = _tls };
            await using var session = await nodes.OpenAsync(endpoint, new RedisCredentials(Credentials.OperatorUser, password), timeout, CancellationToken.None);
            return await session.ExecuteAsync(commands, timeout, CancellationToken.None);
        }
        catch (RedisConnectionException)
        {
            return null;
        }
    }
}
