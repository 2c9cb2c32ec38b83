namespace Slotwise.Reconcilers.State;

/// <summary>The state of the gateway for <c>spec.access</c>, as one reconcile observed it.</summary>
public sealed record GatewayObservation
{
    readonly SortedDictionary<string, RouteCheck> _checks = [];

    /// <summary>Stands for a gateway whose state was not read, for example until its Deployment is cached.</summary>
    public static GatewayObservation Unread { get; } = new();

    public bool IsRead { get; init; }

    /// <summary>The gateway's Deployment; null if it does not exist.</summary>
    public V1Deployment? Deployment { get; init; }

    /// <summary>The gateway's pods, except those that are being deleted.</summary>
    public IReadOnlyList<V1Pod> Pods { get; init; } = [];

    /// <summary>The nodes of <see cref="Pods"/>, and the node whose address clients first connect to.</summary>
    public IReadOnlyList<NodeObservation> Nodes { get; init; } = [];

    /// <summary>The image that the operator itself runs; null where that is unknown.</summary>
    public string? OperatorImage { get; init; }

    /// <summary>
    /// The results of probing the gateway: whether each external address leads to the right server, and whether each
    /// ready gateway pod has loaded the current settings.
    /// </summary>
    public IReadOnlyList<RouteCheck> Checks
    {
        get => [.. _checks.Values];
        init => _checks = new(value.DistinctBy(KeyOf).ToDictionary(KeyOf), StringComparer.Ordinal);
    }

    public IEnumerable<V1Pod> ReadyPods => Pods.Where(pod =>
        pod.Status is { PodIP.Length: > 0, Conditions: { } conditions }
        && conditions.Any(condition => condition is { Type: "Ready", Status: "True" }));

    /// <summary>Returns the latest result of a probe; null if no probes run, as in a CLI command.</summary>
    public RouteCheck? CheckOf(RouteProbe probe) => _checks.GetValueOrDefault(KeyOf(probe));

    static string KeyOf(RouteCheck check) => KeyOf(check.Probe);

    static string KeyOf(RouteProbe probe) => $"{probe.Address} {probe.Expected}";
}

/// <summary>The settings in the Secret NAME-gateway, with the addresses given to external clients.</summary>
/// <param name="Stamp">The hash that a gateway reports to show that it has loaded this version of the file.</param>
public sealed record PublishedRoutes(GatewaySettings Settings, string Stamp)
{
    readonly SortedDictionary<string, GatewayRoute> _byPod = new(
        Settings.Routes.DistinctBy(route => route.Pod).ToDictionary(route => route.Pod ?? ""), StringComparer.Ordinal);

    /// <summary>The routes that have an external address.</summary>
    public IEnumerable<GatewayRoute> Reachable => Settings.Routes.Where(route => route.Host is not null);

    /// <summary>Reads the cluster's gateway Secret; null if it is missing or cannot be parsed.</summary>
    public static PublishedRoutes? Of(RedisCluster cluster, ClusterObjects objects)
    {
        var secret = objects.Secrets.FirstOrDefault(secret =>
            secret.Metadata.Name == ClusterNames.Gateway(cluster.Metadata.Name!)
            && secret.Metadata.IsControlledBy(cluster.Metadata.Uid));
        return secret?.Data?.GetValueOrDefault(GatewaySettings.Key) is { } file
            && GatewaySettings.Parse(file) is { } settings
                ? new PublishedRoutes(settings, GatewaySettings.StampOf(file))
                : null;
    }

    /// <summary>Returns a pod's route, or the bootstrap route for no pod; null if it has no address.</summary>
    public GatewayRoute? Find(string? pod) =>
        _byPod.GetValueOrDefault(pod ?? "") is { Host: not null } route ? route : null;

    /// <summary>
    /// Builds a probe of whether a route's external host and port really lead to that route of the gateway, whichever
    /// version of the settings the gateway has loaded.
    /// </summary>
    public RouteProbe ProbeFor(GatewayRoute route) =>
        new(new RedisEndpoint(route.Host!, route.Port), Settings.ProbeReplyOf(route, stamp: "").TrimEnd());

    /// <summary>
    /// Returns when the operator last annotated a gateway pod to make its kubelet mount the current gateway settings;
    /// null if it has not done so for this version.
    /// </summary>
    public DateTimeOffset? SyncRequestedAt(V1Pod gateway) =>
        FileSyncRequest.Files.Read(gateway) is { } request && request.Stamp == Stamp ? request.At : null;

    /// <summary>Builds a probe of whether a gateway pod has loaded the current version of its settings file.</summary>
    public RouteProbe ProbeFor(V1Pod gateway) => new(
        new RedisEndpoint(gateway.Status!.PodIP!, ExternalServices.BootstrapRoute.ListenPort),
        Settings.ProbeReplyOf(ExternalServices.BootstrapRoute, Stamp).TrimEnd());
}
