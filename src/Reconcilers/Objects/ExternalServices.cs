namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The Services of <c>spec.access</c>. All of them select the gateway's pods. The port there decides which server a
/// client reaches, so a Service follows its pod wherever that runs.
/// </summary>
public static class ExternalServices
{
    /// <summary>The gateway's ports end at 13000, well below Linux's ephemeral ports.</summary>
    const int FirstListenPort = 10000;

    /// <summary>The way to any live member, for a client's first connection.</summary>
    public static GatewayRoute FirstRoute { get; } = new(FirstListenPort);

    /// <summary>Its port does not depend on the size of the cluster, so scaling changes no other pod's.</summary>
    public static GatewayRoute RouteTo(string cluster, int shard, int ordinal) => new(
        FirstListenPort + 1 + (shard * (1 + RedisClusterSpec.MaxReplicasPerShard)) + ordinal,
        ClusterNames.Pod(cluster, shard, ordinal));

    public static string NameOf(string cluster, GatewayRoute route) => $"{route.Pod ?? cluster}-external";

    /// <summary>Whether a Service is one of these.</summary>
    public static bool IsOne(V1Service service) =>
        service.Metadata.Labels?.ContainsKey(RedisClusterLabels.Gateway) == true;

    /// <summary>The text with the name of the route's pod, or of the cluster, in place of {pod}.</summary>
    public static string Fill(string text, string cluster, GatewayRoute route) =>
        text.Replace(RedisClusterAccess.PodPlaceholder, route.Pod ?? cluster, StringComparison.Ordinal);

    public static V1Service Build(RedisCluster cluster, GatewayRoute route)
    {
        var (name, access) = (cluster.Metadata.Name!, cluster.Spec.Access!);
        var isBalanced = access.Type == AccessType.LoadBalancer;
        var firstPort = isBalanced ? access.FirstLoadBalancerPort : null;
        var firstNodePort = isBalanced && access.AllocateLoadBalancerNodePorts == false ? null : access.FirstNodePort;
        var annotations = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in access.ServiceAnnotations?.AsEnumerable() ?? [])
        {
            annotations[key] = Fill(value, name, route);
        }

        return new V1Service
        {
            Metadata = (GatewayObjects.Owned(cluster, NameOf(name, route)) with { Annotations = annotations })
                .WithCommon(cluster.Spec),
            Spec = new V1ServiceSpec
            {
                Type = access.Type.ToString(),

                // Many clouds refuse a load balancer of both families, or need an annotation for it.
                // A Service keeps its former policy unless it is told another.
                IpFamilyPolicy = isBalanced ? "SingleStack" : "PreferDualStack",
                ExternalTrafficPolicy = (access.ExternalTrafficPolicy ?? TrafficPolicy.Cluster).ToString(),
                LoadBalancerClass = isBalanced ? access.LoadBalancerClass : null,
                AllocateLoadBalancerNodePorts = isBalanced ? access.AllocateLoadBalancerNodePorts : null,
                LoadBalancerSourceRanges = isBalanced ? access.LoadBalancerSourceRanges : null,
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
