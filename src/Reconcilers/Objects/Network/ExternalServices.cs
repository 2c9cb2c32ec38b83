namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The Services of <c>spec.access</c>. All of them select the gateway's pods. The gateway port determines which server
/// a client reaches, so a Service reaches its server wherever that pod runs.
/// </summary>
public static class ExternalServices
{
    /// <summary>The gateway's first port. Its last is 13000, well below Linux's ephemeral ports.</summary>
    const int FirstListenPort = 10000;

    /// <summary>The route to any live server, for a client's first connection.</summary>
    public static GatewayRoute BootstrapRoute { get; } = new(FirstListenPort);

    /// <summary>
    /// Returns a pod's route. Its port is independent of the cluster's size, so scaling changes none.
    /// </summary>
    public static GatewayRoute RouteTo(string cluster, int shard, int ordinal) => new(
        FirstListenPort + 1 + (shard * (1 + RedisClusterSpec.MaxReplicasPerShard)) + ordinal,
        ClusterNames.Pod(cluster, shard, ordinal));

    public static string NameOf(string cluster, GatewayRoute route) => $"{route.Pod ?? cluster}-external";

    /// <summary>Whether a Service is one of the external Services of <c>spec.access</c>.</summary>
    public static bool IsExternal(V1Service service) =>
        service.Metadata.Labels?.ContainsKey(RedisClusterLabels.Gateway) == true;

    /// <summary>Replaces {pod} in the text with the name of the route's pod, or else of the cluster.</summary>
    public static string ExpandPodName(string text, string cluster, GatewayRoute route) =>
        text.Replace(RedisClusterAccess.PodPlaceholder, route.Pod ?? cluster, StringComparison.Ordinal);

    public static V1Service Build(RedisCluster cluster, GatewayRoute route)
    {
        var (name, access) = (cluster.Metadata.Name!, cluster.Spec.Access!);
        var isLoadBalancer = access.Type == AccessType.LoadBalancer;
        var firstPort = isLoadBalancer ? access.FirstLoadBalancerPort : null;
        var firstNodePort =
            isLoadBalancer && access.AllocateLoadBalancerNodePorts == false ? null : access.FirstNodePort;
        var annotations = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in access.ServiceAnnotations?.AsEnumerable() ?? [])
        {
            annotations[key] = ExpandPodName(value, name, route);
        }

        return new V1Service
        {
            Metadata = (GatewayObjects.Owned(cluster, NameOf(name, route)) with { Annotations = annotations })
                .WithCommon(cluster.Spec),
            Spec = new V1ServiceSpec
            {
                Type = access.Type.ToString(),

                // Many clouds reject a dual-stack load balancer, or need an annotation for it. The policy is always
                // set, as a Service otherwise keeps its previous one.
                IpFamilyPolicy = isLoadBalancer ? "SingleStack" : "PreferDualStack",
                ExternalTrafficPolicy = (access.ExternalTrafficPolicy ?? TrafficPolicy.Cluster).ToString(),
                LoadBalancerClass = isLoadBalancer ? access.LoadBalancerClass : null,
                AllocateLoadBalancerNodePorts = isLoadBalancer ? access.AllocateLoadBalancerNodePorts : null,
                LoadBalancerSourceRanges = isLoadBalancer ? access.LoadBalancerSourceRanges : null,
                Selector = GatewayObjects.Selector(cluster),
                Ports =
                [
                    new V1ServicePort
                    {
                        Name = "redis",
                        Port = (firstPort + route.ListenPort - FirstListenPort) ?? ClusterPorts.Data,
                        TargetPort = route.ListenPort,
                        NodePort = firstNodePort + route.ListenPort - FirstListenPort,
                        Protocol = "TCP",
                        AppProtocol = "tcp",
                    },
                ],
            },
        };
    }
}
