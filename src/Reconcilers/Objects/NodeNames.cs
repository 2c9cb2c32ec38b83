using System.Security.Cryptography;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Tells from a table of nodes in which pod each node runs. gate.sh ends every id with 8 digits that mark the cluster,
/// 3 for the shard and 1 for the ordinal. A node with any other id announces its pod's hostname.
/// </summary>
/// <remarks>
/// Servers announce no hostname unless clients need one. StackExchange.Redis ties a hostname to its first address for
/// good, and so loses every pod that is replaced.
/// </remarks>
public sealed class NodeNames(NamespacedName cluster)
{
    public const string HostnameDirective = "cluster-announce-hostname";

    const int PlaceDigits = 4;

    /// <summary>Like a hostname, the mark follows from the cluster's namespace and name, and is no proof.</summary>
    public string Mark { get; } = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{cluster}")), 0, 4);

    /// <summary>The pod of a node; null unless the node names a pod of this cluster.</summary>
    public string? PodOf(ClusterNode node) => PodOf(node.Id, node.Hostname);

    /// <summary>A hostname counts first: a volume, and the id on it, may have been given to another pod.</summary>
    public string? PodOf(NodeId id, string hostname)
    {
        if (hostname.Length > 0)
        {
            var pod = hostname.Split('.')[0];
            return hostname == ClusterNames.StableHost(cluster, pod) ? pod : null;
        }

        var digits = id.ToString().AsSpan();
        return digits[..^PlaceDigits].EndsWith(Mark)
            && int.TryParse(digits[^PlaceDigits..], NumberStyles.None, CultureInfo.InvariantCulture, out var place)
                ? ClusterNames.Pod(cluster.Name, place / 10, place % 10)
                : null;
    }
}
