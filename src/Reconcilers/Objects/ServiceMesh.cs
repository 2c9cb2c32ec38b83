namespace Slotwise.Reconcilers.Objects;

/// <summary>A service mesh: how it marks the pods whose traffic it takes over, and how a pod keeps it out.</summary>
/// <param name="Name">For people.</param>
/// <param name="Mark">The annotation that it gives such a pod.</param>
/// <param name="Proxy">Its container, where that alone says that traffic is taken over.</param>
/// <param name="OptOut">What leaves a pod out of the mesh.</param>
/// <param name="Exclusions">The annotations that list inbound and outbound ports to leave alone.</param>
public sealed record ServiceMesh(
    string Name, string Mark, string? Proxy, MeshOptOut OptOut, IReadOnlyList<string> Exclusions)
{
    static readonly ServiceMesh[] All =
    [
        new(
            "Istio",
            "sidecar.istio.io/status",
            "istio-proxy",
            new(IsLabel: true, "sidecar.istio.io/inject", "false"),
            ["traffic.sidecar.istio.io/excludeInboundPorts", "traffic.sidecar.istio.io/excludeOutboundPorts"]),
        new(
            "Istio in ambient mode",
            "ambient.istio.io/redirection",
            Proxy: null,
            new(IsLabel: true, "istio.io/dataplane-mode", "none"),
            []),
        new(
            "Linkerd",
            "linkerd.io/proxy-version",
            "linkerd-proxy",
            new(IsLabel: false, "linkerd.io/inject", "disabled"),
            ["config.linkerd.io/skip-inbound-ports", "config.linkerd.io/skip-outbound-ports"]),

        // Without its transparent proxy, Consul's sidecar gets only what is sent to it.
        new(
            "Consul",
            "consul.hashicorp.com/transparent-proxy-status",
            Proxy: null,
            new(IsLabel: false, "consul.hashicorp.com/connect-inject", "false"),
            [
                "consul.hashicorp.com/transparent-proxy-exclude-inbound-ports",
                "consul.hashicorp.com/transparent-proxy-exclude-outbound-ports",
            ]),
        new(
            "Kuma",
            "kuma.io/sidecar-injected",
            "kuma-sidecar",
            new(IsLabel: true, "kuma.io/sidecar-injection", "disabled"),
            ["traffic.kuma.io/exclude-inbound-ports", "traffic.kuma.io/exclude-outbound-ports"]),
    ];

    /// <summary>The mesh that takes over a port of the pod's server; null if none does.</summary>
    public static ServiceMesh? Of(RedisCluster cluster, V1Pod pod) =>
        Array.Find(All, mesh => mesh.IsIn(pod) && !mesh.ExcludesPorts(cluster, pod.Metadata));

    /// <summary>Adds the annotations by which meshes leave these inbound ports alone. The given ones win.</summary>
    public static SortedDictionary<string, string> ExcludeInbound(
        IReadOnlyDictionary<string, string>? given, string ports)
    {
        var annotations = new SortedDictionary<string, string>(given?.ToDictionary() ?? [], StringComparer.Ordinal);
        foreach (var name in All.SelectMany(mesh => mesh.Exclusions.Take(1)))
        {
            annotations.TryAdd(name, ports);
        }

        return annotations;
    }

    /// <summary>Whether the mesh leaves the servers of this pod template alone.</summary>
    public bool IsKeptOutBy(RedisCluster cluster, V1ObjectMeta template) =>
        (OptOut.IsLabel ? template.Labels : template.Annotations)?.GetValueOrDefault(OptOut.Key) == OptOut.Value
        || ExcludesPorts(cluster, template);

    /// <summary>What to add to the spec, as YAML.</summary>
    public string Remedy(RedisCluster cluster)
    {
        var optOut = "to leave the mesh, add to the spec "
            + Lines(OptOut.IsLabel ? "labels" : "annotations", [OptOut.Key], OptOut.Value);
        var ports = string.Join(',', Ports(cluster, withTls: true));
        return Exclusions.Count == 0
            ? optOut
            : $"{optOut}; to exclude only the servers' ports, add {Lines("annotations", Exclusions, ports)}";

        static string Lines(string map, IEnumerable<string> keys, string value) =>
            $"podTemplate: {{metadata: {{{map}: {{{string.Join(", ", keys.Select(key => $"{key}: \"{value}\""))}}}}}}}";
    }

    /// <summary>A native sidecar is an init container.</summary>
    bool IsIn(V1Pod pod) =>
        pod.Metadata.Annotations?.GetValueOrDefault(Mark) is not (null or "disabled" or "false")
        || HasProxy(pod.Status?.ContainerStatuses)
        || HasProxy(pod.Status?.InitContainerStatuses);

    bool HasProxy(IReadOnlyList<V1ContainerStatus>? containers) =>
        containers?.Any(container => container.Name == Proxy) == true;

    bool ExcludesPorts(RedisCluster cluster, V1ObjectMeta pod) => Exclusions.Count > 0
        && Exclusions.Select(key => pod.Annotations?.GetValueOrDefault(key) ?? "").All(list =>
            Ports(cluster, cluster.Spec.Tls is not null).All(port => IsListed(port, list)));

    static int[] Ports(RedisCluster cluster, bool withTls) =>
    [
        ClusterPorts.Data,
        ClusterPorts.Gate,
        .. withTls ? [ClusterPorts.Tls] : Array.Empty<int>(),
        .. cluster.Spec.AnnouncesServices
            ? [ClusterPorts.ServiceBus(ClusterPorts.Bus(cluster))]
            : Array.Empty<int>(),
        ClusterPorts.Bus(cluster),
    ];

    /// <summary>The list has ports and ranges, such as <c>6379-6381,25000</c>.</summary>
    static bool IsListed(int port, string list) => list.Split(',').Select(entry => entry.Split('-', 2)).Any(ends =>
        int.TryParse(ends[0], CultureInfo.InvariantCulture, out var first)
        && int.TryParse(ends[^1], CultureInfo.InvariantCulture, out var last)
        && first <= port && port <= last);
}

/// <summary>The label or annotation that leaves a pod out of a mesh.</summary>
public sealed record MeshOptOut(bool IsLabel, string Key, string Value);
