namespace Slotwise.Reconcilers.Objects;

/// <summary>The Services of <c>spec.announce</c>: one per pod, with an address that survives pod replacement.</summary>
public static class PodServices
{
    /// <summary>StatefulSets give every pod this label.</summary>
    public const string PodNameLabel = "statefulset.kubernetes.io/pod-name";

    /// <summary>
    /// Marks a per-pod Service with the time since which no server announces its address, after <c>spec.announce</c>
    /// was reverted.
    /// </summary>
    public static readonly Annotation<DateTimeOffset?> UnusedSince =
        new("slotwise.dev/unused-since", StoredOn.PodService, Lasts.WhileNeeded, Codecs.RoundedTime);

    public static string NameOf(string pod) => $"{pod}-address";

    /// <summary>Returns the pod of a per-pod Service, given the Service's name; null for any other Service.</summary>
    public static string? PodOf(string cluster, string service) =>
        service.Split('-') is [.., var shardText, var ordinalText, _]
        && int.TryParse(shardText, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
        && int.TryParse(ordinalText, NumberStyles.None, CultureInfo.InvariantCulture, out var ordinal)
        && ClusterNames.Pod(cluster, shard, ordinal) is var pod
        && service == NameOf(pod)
            ? pod
            : null;

    /// <summary>Returns the cluster's per-pod Services that have a cluster IP, keyed by pod.</summary>
    public static SortedDictionary<string, V1Service> Find(RedisCluster cluster, IEnumerable<V1Service> services)
    {
        var found = from service in services
                    where service is { Metadata.DeletionTimestamp: null, Spec.ClusterIP: not (null or "" or "None") }
                    let pod = PodOf(cluster.Metadata.Name!, service.Metadata.Name!)
                    where pod is not null && service.Metadata.IsControlledBy(cluster.Metadata.Uid)
                    select KeyValuePair.Create(pod, service);
        return new(found.ToDictionary(), StringComparer.Ordinal);
    }

    /// <summary>
    /// Builds a pod's Service. It also routes to an unready or terminating pod, as a server needs gossip to become
    /// ready and to hand over. The TLS port is always present, as servers switch to it without waiting for Services.
    /// </summary>
    public static V1Service Build(RedisCluster cluster, string pod, bool hasModules, DateTimeOffset? unusedSince = null)
    {
        var bus = Services.Port("tcp-bus", ClusterPorts.Bus(cluster));
        var selector = ClusterMetadata.Selector(cluster);
        selector[PodNameLabel] = pod;
        return new V1Service
        {
            Metadata = ClusterMetadata.Owned(cluster, NameOf(pod)).With(UnusedSince.To(unusedSince)),
            Spec = new V1ServiceSpec
            {
                Type = "ClusterIP",
                PublishNotReadyAddresses = true,
                Selector = selector,
                Ports =
                [
                    Services.Port("redis", ClusterPorts.Data),
                    Services.Port("redis-tls", ClusterPorts.Tls),
                    bus,
                    bus with { Name = "tcp-service-bus", Port = ClusterPorts.ServiceBus(bus.Port) },
                    .. from port in hasModules ? ClusterPorts.Search : []
                       where port != bus.Port
                       select Services.Port($"tcp-search-{port}", port),
                ],
            },
        };
    }
}
