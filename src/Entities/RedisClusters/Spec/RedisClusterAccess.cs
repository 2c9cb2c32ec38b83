namespace Slotwise.Entities;

/// <summary>How clients outside of the Kubernetes cluster reach the servers: each server needs an address of its own.</summary>
public sealed record RedisClusterAccess
{
    /// <summary>Stands for the name of a pod in a hostname or an annotation.</summary>
    public const string PodPlaceholder = "{pod}";

    const string HostnamePattern = @"^([a-z0-9]|\{pod\})(([-a-z0-9]|\{pod\})*([a-z0-9]|\{pod\}))?(\.([a-z0-9]|\{pod\})(([-a-z0-9]|\{pod\})*([a-z0-9]|\{pod\}))?)*$";

    /// <summary>
    /// Internal gives no access. NodePort and LoadBalancer make a Service of that type for every pod, POD-external, and one for a client's first connection, NAME-external.
    /// </summary>
    public AccessType Type { get; init; }

    /// <summary>
    /// The name that clients are told instead of a Service's address, such as {pod}.redis.example.com. {pod} stands for the pod's name, and for the cluster's name in
    /// NAME-external. You make the names resolve, for example with external-dns and serviceAnnotations. With NodePort all pods may share a name, as their ports differ.
    /// </summary>
    [StringLength(253, MinimumLength = 1)]
    [RegularExpression(
        HostnamePattern,
        ErrorMessage = "must be a DNS name in lower case, without a port, such as {pod}.redis.example.com")]
    public string? Hostname { get; init; }

    /// <summary>Has no effect, and is allowed only with type Internal. Use hostname.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? AnnounceHostname { get; init; }

    /// <summary>Annotations of these Services. {pod} in a value is replaced as in hostname.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? ServiceAnnotations { get; init; }

    /// <summary>The class of the load balancers. Kubernetes cannot change it on a Service, so another class replaces the Services and their addresses. To remove the class, delete them yourself.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? LoadBalancerClass { get; init; }

    /// <summary>The networks that load balancers admit, such as 203.0.113.0/24. By default they admit everybody.</summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<string>? LoadBalancerSourceRanges { get; init; }

    /// <summary>Set it to false where load balancers lead straight to pods. By default each Service also gets a node port, to which source ranges do not apply.</summary>
    public bool? AllocateLoadBalancerNodePorts { get; init; }

    /// <summary>
    /// Cluster, the default, lets every node pass connections on. With Local only the nodes of the gateway's pods do,
    /// which saves a hop.
    /// </summary>
    public TrafficPolicy? ExternalTrafficPolicy { get; init; }

    /// <summary>
    /// Fixes the node ports, as a firewall may need it. NAME-external gets this port, and pod NAME-SHARD-ORDINAL gets firstNodePort + 1 + 6 x SHARD + ORDINAL.
    /// By default Kubernetes chooses them.
    /// </summary>
    [Range(1, 62535)]
    public int? FirstNodePort { get; init; }

    /// <summary>
    /// Gives each load balancer a port of its own, counted as with firstNodePort. k3s and k3d need that, as their load
    /// balancers share the addresses of the nodes. By default all have port 6379.
    /// </summary>
    [Range(1, 62535)]
    public int? FirstLoadBalancerPort { get; init; }

    /// <summary>The pods behind these Services. They take the node selector, node affinity, tolerations and priority class of spec.scheduling.</summary>
    public RedisClusterGateway? Gateway { get; init; }
}

/// <summary>The pods that pass connections from outside on to the servers, and put outside addresses into their answers.</summary>
public sealed record RedisClusterGateway
{
    /// <summary>How many pods, 1 to 50. Each of them leads to every server.</summary>
    [Range(1, 50)]
    public int Replicas { get; set; } = 2;

    /// <summary>Their image, by default the operator's own. It is pulled with spec.imagePullSecrets.</summary>
    [StringLength(1024, MinimumLength = 1)]
    public string? Image { get; init; }

    /// <summary>CPU and memory of each. By default it requests 100m and 64Mi, and is limited to 512Mi.</summary>
    public V1ResourceRequirements? Resources { get; init; }

    /// <summary>Further labels of the pods, as a policy or a service mesh may need them.</summary>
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

/// <summary>Which nodes pass connections from outside on.</summary>
public enum TrafficPolicy
{
    Cluster,
    Local,
}
