namespace Slotwise.Reconcilers.Objects;

/// <summary>The ports of a cluster's servers.</summary>
public static class ClusterPorts
{
    /// <summary>The client port without TLS.</summary>
    public const int Data = 6379;

    /// <summary>The client port with TLS. Each port always has the same protocol, whatever is enabled.</summary>
    public const int Tls = 6381;

    /// <summary>
    /// The port on which gate.sh reports to other pods and the operator why the server may not start yet. The other two
    /// ports stay closed meanwhile, so the server counts as down: clients use another one, and the masters elect a
    /// replica.
    /// </summary>
    public const int Gate = 6380;

    /// <summary>The port on which the archiver serves its report.</summary>
    public const int ArchiveReport = 6382;

    /// <summary>
    /// The archiver's readiness port. It opens after the first writes are archived, so that the old pod can stop.
    /// </summary>
    public const int ArchiverReady = 6383;

    const int FirstBusPort = 20000;
    const int BusPortCount = 10000;

    /// <summary>An annotation, never stored, that marks a cluster as keeping an earlier release's bus port.</summary>
    static readonly Annotation<bool> KeepsBusPort =
        new("slotwise.dev/keeps-bus", StoredOn.RedisCluster, Lasts.OneReconcile, Codecs.Flag(""));

    /// <summary>The ports on which Valkey Search modules call each other: a client port plus 20294.</summary>
    public static IReadOnlyList<int> Search { get; } = [26673, 26675];

    /// <summary>
    /// Returns a second bus port of a pod's Service, 10000 to 19999. A server announces it once the Service is known to
    /// route to this very process, which makes all other servers reconnect. A connection that they opened while the
    /// Service still routed to the previous pod would hang for two minutes.
    /// </summary>
    /// <param name="bus">The cluster bus port on which the servers listen.</param>
    public static int ServiceBus(int bus) => bus - BusPortCount;

    /// <summary>
    /// Returns the cluster bus port, 20000 to 29999, derived from the cluster's namespace and name. The bus accepts any
    /// server that connects (redis #6174). Two clusters rarely share a port, so a server that reaches another cluster's
    /// pod at a reused IP usually finds no listener. The range is below Linux's ephemeral ports and the NodePorts, so
    /// no other socket takes the port. The <see cref="Search"/> ports are skipped.
    /// </summary>
    public static int Bus(NamespacedName cluster) => Derive(cluster) + (Search.Contains(Derive(cluster)) ? 1 : 0);

    /// <summary>Returns the bus port of a cluster that may already exist and keep an earlier release's port.</summary>
    public static int Bus(RedisCluster cluster) => KeepsBusPort.Read(cluster)
        ? Derive(NamespacedName.Of(cluster))
        : Bus(NamespacedName.Of(cluster));

    /// <summary>
    /// Marks a cluster that already uses a <see cref="Search"/> port for its bus, which earlier releases did not skip.
    /// Such a cluster keeps that port, as a change would restart its pods.
    /// </summary>
    public static RedisCluster WithExistingBusPort(
        RedisCluster cluster, IEnumerable<V1StatefulSet> sets, IEnumerable<V1ConfigMap> maps)
    {
        var port = Derive(NamespacedName.Of(cluster));
        if (!Search.Contains(port) || !(sets.Any(IsInTemplate) || maps.Any(IsInFile)))
        {
            return cluster;
        }

        return cluster with { Metadata = cluster.Metadata.With(KeepsBusPort.To(true)) };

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

        return FirstBusPort + (int)(hash % BusPortCount);
    }
}
