using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Access;

/// <summary>The ways from outside that a cluster should have, and their addresses.</summary>
public static class Routes
{
    const int MaxPods = 1 + RedisClusterSpec.MaxReplicasPerShard;

    /// <summary>
    /// The route of the first connection, and one for each pod. A pod has its route before it exists, as a load
    /// balancer takes minutes, and keeps it until it is gone.
    /// </summary>
    public static IReadOnlyList<Route> Of(ClusterView view) => view.GetOrDerive(nameof(Routes), Find);

    /// <summary>The routes of the pods that the spec asks for.</summary>
    public static IEnumerable<GatewayRoute> Wanted(ClusterView view) =>
        from shard in Enumerable.Range(0, view.Spec.Shards)
        from ordinal in Enumerable.Range(0, view.Spec.NodesPerShard)
        select ExternalServices.RouteTo(view.Observation.Key.Name, shard, ordinal);

    static IReadOnlyList<Route> Find(ClusterView view)
    {
        if (!view.Spec.IsExposed)
        {
            return [];
        }

        var (seen, name) = (view.Observation, view.Observation.Key.Name);
        var services = new SortedDictionary<string, V1Service>(
            seen.Objects.Services.Where(view.IsOurs).ToDictionary(service => service.Metadata.Name!),
            StringComparer.Ordinal);

        // A shard that is being emptied keeps its routes while one of its pods restarts.
        var existing = seen.Pods.Select(pod => (pod.Shard, pod.Ordinal)).Concat(
            from set in seen.Objects.StatefulSets.Where(view.IsOurs)
            let shard = ClusterMetadata.ShardOf(set.Metadata)
            where shard is not null
            from ordinal in Enumerable.Range(0, Math.Min(set.Spec?.Replicas ?? 0, MaxPods))
            select (Shard: shard.Value, Ordinal: ordinal));
        var ways = existing.Where(pod => pod.Ordinal < MaxPods)
            .Select(pod => ExternalServices.RouteTo(name, pod.Shard, pod.Ordinal))
            .Union(Wanted(view))
            .Append(ExternalServices.FirstRoute);
        return
        [
            .. from way in ways
               orderby way.ListenPort
               let service = services.GetValueOrDefault(ExternalServices.NameOf(name, way))
               select new Route(WithAddress(view, way, service), ExternalServices.NameOf(name, way), service),
        ];
    }

    /// <summary>
    /// A name is told only once its Service has an address. While a Service that had node ports waits for its load
    /// balancer, clients go on with those.
    /// </summary>
    static GatewayRoute WithAddress(ClusterView view, GatewayRoute way, V1Service? service)
    {
        var (seen, access) = (view.Observation, view.Spec.Access!);
        var name = access.Hostname is { } text ? ExternalServices.Fill(text, seen.Key.Name, way) : null;
        var before = seen.Published?.Find(way.Pod);
        var nodePort = service?.Metadata.DeletionTimestamp is null ? service?.Spec?.Ports?[0].NodePort : null;
        if (access.Type == AccessType.LoadBalancer)
        {
            // One name for all pods would send redirections in circles, unless their ports differ.
            var own = name == access.Hostname && access.FirstLoadBalancerPort is null ? null : name;
            var balancer = BalancerOf(service);
            return balancer is not null ? way with { Host = own ?? balancer, Port = service!.Spec!.Ports![0].Port }
                : before is not null && before.Port == nodePort ? before
                : way;
        }

        return nodePort is not null && (name ?? ChooseHost(view, way, before)) is { } host
            ? way with { Host = host, Port = nodePort.Value }
            : way;
    }

    /// <summary>The address or the name of its load balancer; null while it has none.</summary>
    public static string? BalancerOf(V1Service? service) =>
        service is { Metadata.DeletionTimestamp: null, Status.LoadBalancer.Ingress: { } ingress }
            ? ingress.Select(one => one.Ip is { Length: > 0 } ? one.Ip : one.Hostname)
                .FirstOrDefault(address => !string.IsNullOrEmpty(address))
            : null;

    /// <summary>
    /// The address of a host that passes connections on. The pod's own host comes first: when that one is lost, so is
    /// the server, and clients learn of its successor. Else the address stays while it works.
    /// </summary>
    static string? ChooseHost(ClusterView view, GatewayRoute way, GatewayRoute? before)
    {
        var (seen, gateway) = (view.Observation, view.Observation.Gateway);
        if (!gateway.IsRead && before is not null)
        {
            return before.Host;
        }

        var candidates = view.Spec.Access!.ExternalTrafficPolicy == TrafficPolicy.Local
            ? gateway.Hosts.Where(host => gateway.ReadyPods.Any(pod => pod.Spec?.NodeName == host.Name))
            : seen.Hosts.Union(gateway.Hosts);
        var hosts = candidates.Where(host => host is { IsReady: true, Address: not null }).ToList();
        var own = seen.Pods.FirstOrDefault(pod => pod.Name == way.Pod)?.Host;
        var chosen = hosts.Find(host => host.Name == own)
            ?? hosts.Find(host => host.Address == before?.Host)
            ?? (hosts.Count == 0 ? null : hosts[way.ListenPort % hosts.Count]);
        return chosen?.Address ?? before?.Host;
    }
}

/// <summary>One way from outside.</summary>
/// <param name="Way">What the gateway should know of it.</param>
/// <param name="ServiceName">The name of its Service.</param>
/// <param name="Service">That Service; null while it does not exist.</param>
public sealed record Route(GatewayRoute Way, string ServiceName, V1Service? Service)
{
    /// <summary>Whom it leads to, for messages.</summary>
    public string Target => TargetOf(Way);

    public static string TargetOf(GatewayRoute way) => way.Pod is { } pod ? $"pod {pod}" : "the first connection";
}
