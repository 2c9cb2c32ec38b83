using System.Security.Cryptography;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Maps the entries of CLUSTER NODES to pods. gate.sh ends every node ID with 8 digits for the cluster, 3 for the shard
/// and 1 for the ordinal. A server with any other node ID announces its pod's hostname.
/// </summary>
/// <remarks>
/// Servers announce no hostname unless clients need one. StackExchange.Redis permanently binds a hostname to its first
/// address, and so loses every pod that is replaced.
/// <para>A comment in gate.sh cites this file as NodeNames.cs.</para>
/// </remarks>
public sealed class PodResolver(NamespacedName cluster)
{
    public const string HostnameDirective = "cluster-announce-hostname";

    const int PositionDigits = 4;

    /// <summary>The cluster's 8 digits in node IDs. Derived from namespace and name, so no proof of identity.</summary>
    public string ClusterTag { get; } =
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{cluster}")), 0, 4);

    /// <summary>Returns the pod of a CLUSTER NODES entry; null unless it names a pod of this cluster.</summary>
    public string? PodOf(ClusterNode node) => PodOf(node.Id, node.Hostname);

    /// <summary>Returns a server's pod. The hostname wins, as a volume and its node ID may have changed pods.</summary>
    public string? PodOf(NodeId id, string hostname)
    {
        if (hostname.Length > 0)
        {
            var pod = hostname.Split('.')[0];
            return hostname == ClusterNames.StableHost(cluster, pod) ? pod : null;
        }

        var digits = id.ToString().AsSpan();
        return digits[..^PositionDigits].EndsWith(ClusterTag)
            && int.TryParse(
                digits[^PositionDigits..], NumberStyles.None, CultureInfo.InvariantCulture, out var position)
                ? ClusterNames.Pod(cluster.Name, position / 10, position % 10)
                : null;
    }
}
