using Slotwise.Redis.Relays;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.PortForward;

/// <summary>
/// Relays local clients' connections to the pods of one cluster. An error that the user must fix is fatal at startup.
/// Later, a failure only closes one connection and is reported.
/// </summary>
sealed class ClusterForward(LiveApi api, NamespacedName cluster, RedisTls? tls, ForwardText text)
{
    /// <summary>Runs until it is cancelled.</summary>
    /// <exception cref="UserErrorException">The port, the cluster, a permission or TLS is not usable.</exception>
    public async Task RunAsync(int port, CancellationToken cancellationToken)
    {
        await using var ports = new LocalPorts(port);
        var secrets = new ClusterSecrets(api.Client, await api.GetClusterAsync(cluster, cancellationToken), tls);
        var pods = new PodWatcher(api, cluster, text);
        await pods.ListAsync(cancellationToken);

        using var tunnels = new TunnelPool(api.Client, cluster.Namespace);
        var dialer = new PodDialer(
            api,
            tunnels,
            cluster,
            tls,
            await api.RequestAsync((_, token) => secrets.GetEndpointsAsync(token), cancellationToken));
        var anyServer = new AnyServerDialer(cluster, pods, dialer);
        var problem = await ProbeAsync(anyServer, cancellationToken);

        var addresses = new LocalAddresses(cluster, pods, ports);
        text.WriteInstructions(ports.First, secrets.Password);
        ports.Start(ServeAsync, text);
        if (problem is not null)
        {
            text.Warn(problem);
        }

        await pods.FollowAsync(pod => ports.Of(pod), cancellationToken);

        async Task ServeAsync(Stream client, string? pod, CancellationToken stop)
        {
            try
            {
                await using var server =
                    await (pod is null ? anyServer.ConnectAsync(stop) : dialer.DialAsync(pod, stop));
                await new Relay(client, server, addresses).RunAsync(CancellationToken.None, stop);
            }
            catch (Exception error)
                when ((error is PodUnreachableException ? error.Message : ErrorText.TryDescribe(error)) is { } line)
            {
                // Just close the client's connection: unlike an error reply, that makes every Redis client retry.
                text.Warn(line);
            }
        }
    }

    // Tries to connect to any server. Returns null on success, or else the reason, as a starting cluster is no error.
    static async Task<string?> ProbeAsync(AnyServerDialer anyServer, CancellationToken cancellationToken)
    {
        try
        {
            await using var server = await anyServer.ConnectAsync(cancellationToken);
            return null;
        }
        catch (PodUnreachableException error)
        {
            return error.Message;
        }
    }
}
