using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Access;

/// <summary>Computes the routes by which external clients reach a cluster, and their addresses.</summary>
public static class Routes
{
    const int MaxPods = 1 + RedisClusterSpec.MaxReplicasPerShard;

    /// <summary>
    /// Returns the bootstrap route, for clients' first connections, and one route for each pod. A pod gets its route
    /// before it exists, as a load balancer takes minutes, and keeps it until the pod is gone.
    /// </summary>
    public static IReadOnlyList<Route> Of(ClusterView view) => view.GetOrCompute(nameof(Routes), Find);

    /// <summary>Returns a gateway route, for external clients, to each Redis pod that the spec asks for.</summary>
    public static IEnumerable<GatewayRoute> Wanted(ClusterView view) =>
        from shard in Enumerable.Range(0, view.Spec.Shards)
        from ordinal in Enumerable.Range(0, view.Spec.ServersPerShard)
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

        // Count the StatefulSets' pods too: a shard being drained must keep its gateway routes while a pod restarts.
        var existing = seen.Pods.Select(pod => (pod.Shard, pod.Ordinal)).Concat(
            from set in seen.Objects.StatefulSets.Where(view.IsOurs)
            let shard = ClusterMetadata.ShardOf(set.Metadata)
            where shard is not null
            from ordinal in Enumerable.Range(0, Math.Min(set.Spec?.Replicas ?? 0, MaxPods))
            select (Shard: shard.Value, Ordinal: ordinal));
        var entries = existing.Where(pod => pod.Ordinal < MaxPods)
            .Select(pod => ExternalServices.RouteTo(name, pod.Shard, pod.Ordinal))
            .Union(Wanted(view))
            .Append(ExternalServices.BootstrapRoute);
        return
        [
            .. from entry in entries
               orderby entry.ListenPort
               let service = services.GetValueOrDefault(ExternalServices.NameOf(name, entry))
               select new Route(WithAddress(view, entry, service), ExternalServices.NameOf(name, entry), service),
        ];
    }

    /// <summary>
    /// Returns the route with its external address. A hostname is published only once the Service has an address. While
    /// a former NodePort Service waits for its load balancer, clients keep using the node port.
    /// </summary>
    static GatewayRoute WithAddress(ClusterView view, GatewayRoute entry, V1Service? service)
    {
        var (seen, access) = (view.Observation, view.Spec.Access!);
        var name = access.Hostname is { } text ? ExternalServices.ExpandPodName(text, seen.Key.Name, entry) : null;
        var before = seen.Published?.Find(entry.Pod);
        var nodePort = service?.Metadata.DeletionTimestamp is null ? service?.Spec?.Ports?[0].NodePort : null;
        if (access.Type == AccessType.LoadBalancer)
        {
            // Ignore a hostname that is the same for all pods, unless their ports differ: redirects would loop.
            var own = name == access.Hostname && access.FirstLoadBalancerPort is null ? null : name;
            var balancer = BalancerOf(service);
            return balancer is not null ? entry with { Host = own ?? balancer, Port = service!.Spec!.Ports![0].Port }
                : before is not null && before.Port == nodePort ? before
                : entry;
        }

        return nodePort is not null && (name ?? ChooseNodeAddress(view, entry, before)) is { } host
            ? entry with { Host = host, Port = nodePort.Value }
            : entry;
    }

    /// <summary>Returns the IP or hostname of the Service's load balancer; null while it has none.</summary>
    public static string? BalancerOf(V1Service? service) =>
        service is { Metadata.DeletionTimestamp: null, Status.LoadBalancer.Ingress: { } ingress }
            ? ingress.Select(one => one.Ip is { Length: > 0 } ? one.Ip : one.Hostname)
                .FirstOrDefault(address => !string.IsNullOrEmpty(address))
            : null;

    /// <summary>
    /// Returns the address of the node to publish for a NodePort route. The pod's own node is preferred: if that node
    /// is lost, so is the server, and clients learn of its successor. Otherwise the address is kept while it works.
    /// </summary>
    static string? ChooseNodeAddress(ClusterView view, GatewayRoute entry, GatewayRoute? before)
    {
        var (seen, gateway) = (view.Observation, view.Observation.Gateway);
        if (!gateway.IsRead && before is not null)
        {
            return before.Host;
        }

        var candidates = view.Spec.Access!.ExternalTrafficPolicy == TrafficPolicy.Local
            ? gateway.Nodes.Where(node => gateway.ReadyPods.Any(pod => pod.Spec?.NodeName == node.Name))
            : seen.Nodes.Union(gateway.Nodes);
        var nodes = candidates.Where(node => node is { IsReady: true, Address: not null }).ToList();
        var own = seen.Pods.FirstOrDefault(pod => pod.Name == entry.Pod)?.NodeName;
        var chosen = nodes.Find(node => node.Name == own)
            ?? nodes.Find(node => node.Address == before?.Host)
            ?? (nodes.Count == 0 ? null : nodes[entry.ListenPort % nodes.Count]);
        return chosen?.Address ?? before?.Host;
    }
}

/// <summary>One route by which external clients reach the cluster.</summary>
/// <param name="Entry">The route's entry in the gateway's settings.</param>
/// <param name="Service">The route's Service; null while it does not exist.</param>
public sealed record Route(GatewayRoute Entry, string ServiceName, V1Service? Service)
{
    /// <summary>The destination of this gateway route, for messages: a pod, or a client's first connection.</summary>
    public string Target => TargetOf(Entry);

    public static string TargetOf(GatewayRoute entry) => entry.Pod is { } pod ? $"pod {pod}" : "the first connection";
}
