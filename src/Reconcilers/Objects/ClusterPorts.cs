namespace Slotwise.Reconcilers.Objects;

/// <summary>The ports of a cluster's servers.</summary>
public static class ClusterPorts
{
    /// <summary>The port for clients that do not encrypt.</summary>
    public const int Data = 6379;

    /// <summary>
    /// The port for clients that come by TLS. So each port has one protocol, whatever is switched on.
    /// </summary>
    public const int Tls = 6381;

    /// <summary>
    /// Where a server that may not start yet tells its siblings and the operator what it waits for (gate.sh). The other
    /// two ports stay closed meanwhile, which marks the server as dead: clients ask another node, and the masters elect
    /// a replica.
    /// </summary>
    public const int Gate = 6380;

    /// <summary>Where an archiver's pod gives its report.</summary>
    public const int ArchiveReport = 6382;

    /// <summary>An archiver's pod opens it once it has stored a second. Only then does its predecessor end.</summary>
    public const int ArchiverReady = 6383;

    const int FirstBusPort = 20000;
    const int BusPorts = 10000;

    /// <summary>Marks a resource in memory, see <see cref="WithBusInUse"/>.</summary>
    static readonly Annotation<bool> KeepsBus =
        new("slotwise.dev/keeps-bus", Carrier.RedisCluster, Lasts.OnePass, Codecs.Mark(""));

    /// <summary>Where the servers' Valkey Search modules call each other: a port of clients plus 20294.</summary>
    public static IReadOnlyList<int> Search { get; } = [26673, 26675];

    /// <summary>
    /// A second port of a pod's Service that leads to the bus, 10000 to 19999. A server announces it once the Service
    /// is known to lead to this very process. The new port makes all other nodes connect anew. A connection that they
    /// began while the Service still led to the previous pod would hang for two minutes.
    /// </summary>
    /// <param name="bus">The port on which the cluster's servers listen for gossip.</param>
    public static int ServiceBus(int bus) => bus - BusPorts;

    /// <summary>
    /// The port for gossip, 20000 to 29999, derived from the cluster's namespace and name. Gossip accepts any node that
    /// greets it (redis #6174). Two clusters rarely share a port, so a server that finds another cluster's server at a
    /// re-used address mostly finds no listener there. The range lies below Linux's ephemeral ports and the NodePorts,
    /// so no other socket takes it. The ports of <see cref="Search"/> are left out.
    /// </summary>
    public static int Bus(NamespacedName cluster) => Derive(cluster) + (Search.Contains(Derive(cluster)) ? 1 : 0);

    /// <summary>The same for a cluster that may exist already.</summary>
    public static int Bus(RedisCluster cluster) => KeepsBus.Read(cluster)
        ? Derive(NamespacedName.Of(cluster))
        : Bus(NamespacedName.Of(cluster));

    /// <summary>
    /// Earlier releases left no port out. A cluster whose objects have a port of <see cref="Search"/> keeps that port,
    /// as another one would restart its pods.
    /// </summary>
    public static RedisCluster WithBusInUse(
        RedisCluster cluster, IEnumerable<V1StatefulSet> sets, IEnumerable<V1ConfigMap> maps)
    {
        var port = Derive(NamespacedName.Of(cluster));
        if (!Search.Contains(port) || !(sets.Any(IsInTemplate) || maps.Any(IsInFile)))
        {
            return cluster;
        }

        return cluster with { Metadata = cluster.Metadata.With(KeepsBus.To(true)) };

        bool IsInTemplate(V1StatefulSet set) => set.Spec is { } spec
            && PodTemplates.RedisOf(spec.Template)?.Ports?.Any(open => open.ContainerPort == port) == true;

        bool IsInFile(V1ConfigMap map) => map.Data?.GetValueOrDefault(ConfigMaps.RedisConfKey)
            ?.Contains($"\ncluster-port {port}\n", StringComparison.Ordinal) == true;
    }

    static int Derive(NamespacedName cluster)
    {
        // FNV-1a: the same for every process and release, unlike string.GetHashCode.
        var hash = 2166136261u;
        foreach (var octet in Encoding.UTF8.GetBytes(cluster.ToString()))
        {
            hash = unchecked((hash ^ octet) * 16777619u);
        }

        return FirstBusPort + (int)(hash % BusPorts);
    }
}
