using Slotwise.Redis.Relays;

namespace Slotwise.Tools.PortForward;

/// <summary>Maps a server's hostname or address to its pod's local port.</summary>
sealed class LocalAddresses(NamespacedName cluster, PodWatcher pods, LocalPorts ports) : IAddressBook
{
    public async ValueTask<RedisEndpoint?> FindAsync(string ip, string hostname, CancellationToken cancellationToken) =>
        (PodNamed(hostname) ?? (hostname.Length == 0 ? await pods.FindAtAsync(ip, cancellationToken) : null)) is { } pod ? ports.Of(pod) : null;

    // Parses the pod name from a hostname. The pod need not exist at the moment.
    string? PodNamed(string hostname) => hostname.Split('.')[0] is var pod && hostname == ClusterNames.StableHost(cluster, pod) ? pod : null;
}
