namespace Slotwise.Entities;

/// <summary>Access for clients outside the Kubernetes cluster. Each server needs its own address.</summary>
public sealed record RedisClusterAccess
{
    /// <summary>Stands for the name of a pod in a hostname or an annotation.</summary>
    public const string PodPlaceholder = "{pod}";

    const string HostnamePattern = @"^([a-z0-9]|\{pod\})(([-a-z0-9]|\{pod\})*([a-z0-9]|\{pod\}))?(\.([a-z0-9]|\{pod\})(([-a-z0-9]|\{pod\})*([a-z0-9]|\{pod\}))?)*$";

    /// <summary>
    /// The type of the external Services. Internal creates none. NodePort and LoadBalancer create one for each pod,
    /// POD-external, and one for a client's first connection, NAME-external.
    /// </summary>
    public AccessType Type { get; init; }

    /// <summary>
    /// The hostname announced to clients instead of a Service's address, such as {pod}.redis.example.com. {pod} stands
    /// for the pod's name, or for the cluster's name in NAME-external. Create the DNS records yourself, for example
    /// with external-dns and serviceAnnotations. With NodePort, all pods may share a name, as their ports differ.
    /// </summary>
    [StringLength(253, MinimumLength = 1)]
    [RegularExpression(
        HostnamePattern,
        ErrorMessage = "must be a DNS name in lower case, without a port, such as {pod}.redis.example.com")]
    public string? Hostname { get; init; }

    /// <summary>Annotations of the external Services. {pod} in a value is replaced as in hostname.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? ServiceAnnotations { get; init; }

    /// <summary>
    /// The load balancer class. It is immutable on a Service, so a change recreates the Services with new addresses. To
    /// remove the class, delete the Services yourself.
    /// </summary>
    [StringLength(253, MinimumLength = 1)]
    public string? LoadBalancerClass { get; init; }

    /// <summary>
    /// The client CIDRs that the load balancers allow, such as 203.0.113.0/24. By default, all are allowed.
    /// </summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<string>? LoadBalancerSourceRanges { get; init; }

    /// <summary>
    /// Whether each LoadBalancer Service also gets a node port, as it does by default. Source ranges do not apply to
    /// node ports. Set it to false if the load balancers route directly to pods.
    /// </summary>
    public bool? AllocateLoadBalancerNodePorts { get; init; }

    /// <summary>
    /// The traffic policy of the external Services. With Cluster, the default, every node forwards connections. With
    /// Local, only nodes with a gateway pod do, which saves a hop.
    /// </summary>
    public TrafficPolicy? ExternalTrafficPolicy { get; init; }

    /// <summary>
    /// The first of a fixed range of node ports, as for firewall rules. NAME-external gets this port, and pod
    /// NAME-SHARD-ORDINAL gets firstNodePort + 1 + 6 x SHARD + ORDINAL. By default, Kubernetes chooses the ports.
    /// </summary>
    [Range(1, 62535)]
    public int? FirstNodePort { get; init; }

    /// <summary>
    /// Gives each load balancer its own port, numbered as with firstNodePort. k3s and k3d need this, because their load
    /// balancers share the nodes' addresses. By default, all use port 6379.
    /// </summary>
    [Range(1, 62535)]
    public int? FirstLoadBalancerPort { get; init; }

    /// <summary>
    /// The proxy pods behind the external Services. They inherit the node selector, node affinity, tolerations and
    /// priority class of spec.scheduling.
    /// </summary>
    public RedisClusterGateway? Gateway { get; init; }
}

/// <summary>
/// The pods that proxy external connections to the servers, and rewrite addresses in replies to external ones.
/// </summary>
public sealed record RedisClusterGateway
{
    /// <summary>Number of gateway pods, 1 to 50. Each can route to every server.</summary>
    [Range(1, 50)]
    public int Replicas { get; set; } = 2;

    /// <summary>The gateway's image, by default the operator's. It is pulled with spec.imagePullSecrets.</summary>
    [StringLength(1024, MinimumLength = 1)]
    public string? Image { get; init; }

    /// <summary>
    /// CPU and memory of each gateway pod. Defaults to requests of 100m and 64Mi, and a limit of 512Mi.
    /// </summary>
    public V1ResourceRequirements? Resources { get; init; }

    /// <summary>Additional pod labels, such as for a policy or a service mesh.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? PodLabels { get; init; }

    /// <summary>Annotations of the pods.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? PodAnnotations { get; init; }
}

/// <summary>The ways to reach the servers.</summary>
public enum AccessType
{
    Internal,
    NodePort,
    LoadBalancer,
}

/// <summary>Which nodes forward external connections.</summary>
public enum TrafficPolicy
{
    Cluster,
    Local,
}
