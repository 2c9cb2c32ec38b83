namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Builds the objects of the gateway, through which external clients reach the servers. The gateway has its own pods,
/// so enabling or disabling access, or upgrading the operator, restarts no server.
/// </summary>
public static class GatewayObjects
{
    const string Container = "gateway";
    const string SettingsVolume = "settings";

    /// <summary>The seconds that a terminating pod has to drain its connections, plus a margin.</summary>
    const int DrainSeconds = 27;

    /// <summary>
    /// Returns the seconds until traffic reaches a new pod and no longer a terminating one. Nodes update within
    /// seconds. Load balancers depend on their health checks, and clients of a node-local port on their next topology
    /// refresh.
    /// </summary>
    public static int TrafficSwitchSeconds(RedisClusterAccess access) =>
        access is { Type: AccessType.LoadBalancer } or { ExternalTrafficPolicy: TrafficPolicy.Local } ? 60 : 3;

    /// <summary>
    /// Selects the gateway's pods. They lack the cluster label, by which other objects select servers.
    /// </summary>
    public static SortedDictionary<string, string> Selector(RedisCluster cluster) => new(StringComparer.Ordinal)
    {
        [RedisClusterLabels.Gateway] = cluster.Metadata.Name!,
    };

    /// <summary>Metadata of an object that exists only for <c>spec.access</c>.</summary>
    public static V1ObjectMeta Owned(RedisCluster cluster, string name)
    {
        var labels = ClusterMetadata.Labels(cluster);
        labels[RedisClusterLabels.Gateway] = cluster.Metadata.Name!;
        return (ClusterMetadata.Owned(cluster, name) with { Labels = labels }).WithCommon(cluster.Spec);
    }

    /// <summary>The image that a Deployment runs; null where there is none.</summary>
    public static string? ImageOf(V1Deployment? deployment) =>
        deployment?.Spec?.Template.Spec?.Containers.FirstOrDefault(container => container.Name == Container)?.Image;

    public static V1Secret BuildSecret(RedisCluster cluster, GatewaySettings settings) => new()
    {
        Metadata = Owned(cluster),
        Type = "Opaque",
        Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal)
        {
            [GatewaySettings.Key] = settings.ToJson(),
        },
    };

    /// <summary>Builds a PodDisruptionBudget that lets a node drain evict one gateway pod at a time.</summary>
    public static V1PodDisruptionBudget BuildDisruptionBudget(RedisCluster cluster) => new()
    {
        Metadata = Owned(cluster),
        Spec = new V1PodDisruptionBudgetSpec(1, new V1LabelSelector { MatchLabels = Selector(cluster) }),
    };

    public static V1Deployment BuildDeployment(RedisCluster cluster, string image)
    {
        var gateway = cluster.Spec.Access!.Gateway ?? new RedisClusterGateway();
        var metadata = new V1ObjectMeta { Labels = PodLabels(cluster, gateway), Annotations = gateway.PodAnnotations }
            .WithCommon(cluster.Spec);
        return new V1Deployment
        {
            Metadata = Owned(cluster),
            Spec = new V1DeploymentSpec
            {
                Replicas = gateway.Replicas,
                MinReadySeconds = TrafficSwitchSeconds(cluster.Spec.Access),
                RevisionHistoryLimit = 2,

                // A pod is deleted only once its successor is ready, so a bad image causes no outage.
                Strategy = new V1DeploymentStrategy("RollingUpdate", new(MaxSurge: 1, MaxUnavailable: 0)),
                Selector = new V1LabelSelector { MatchLabels = Selector(cluster) },
                Template = new V1PodTemplateSpec { Metadata = metadata, Spec = BuildPod(cluster, gateway, image) },
            },
        };
    }

    static V1ObjectMeta Owned(RedisCluster cluster) => Owned(cluster, ClusterNames.Gateway(cluster.Metadata.Name!));

    static SortedDictionary<string, string> PodLabels(RedisCluster cluster, RedisClusterGateway gateway)
    {
        var given = gateway.PodLabels?.ToDictionary() ?? [];
        var labels = new SortedDictionary<string, string>(given, StringComparer.Ordinal)
        {
            [RedisClusterLabels.Gateway] = cluster.Metadata.Name!,
            [RedisClusterLabels.Name] = "redis-gateway",
            [RedisClusterLabels.Instance] = cluster.Metadata.Name!,
            [RedisClusterLabels.ManagedBy] = RedisClusterLabels.ManagedByValue,
        };
        labels.Remove(RedisClusterLabels.Cluster);
        return labels;
    }

    /// <summary>Builds the pod spec without runAsUser: the image has a user, and OpenShift assigns its own.</summary>
    static V1PodSpec BuildPod(RedisCluster cluster, RedisClusterGateway gateway, string image)
    {
        var spec = cluster.Spec;
        var settings = new V1SecretVolumeSource { SecretName = ClusterNames.Gateway(cluster.Metadata.Name!) };
        return new V1PodSpec
        {
            AutomountServiceAccountToken = false,
            EnableServiceLinks = false,
            TerminationGracePeriodSeconds = TrafficSwitchSeconds(spec.Access!) + DrainSeconds,
            ImagePullSecrets = spec.ImagePullSecrets.Count == 0
                ? null
                : [.. spec.ImagePullSecrets.Select(secret => new V1LocalObjectReference { Name = secret.Name })],
            SecurityContext = new V1PodSecurityContext
            {
                RunAsNonRoot = true,
                SeccompProfile = new V1SeccompProfile { Type = "RuntimeDefault" },
            },
            NodeSelector = spec.Scheduling.NodeSelector,
            Tolerations = spec.Scheduling.Tolerations,
            PriorityClassName = spec.Scheduling.PriorityClassName,
            Affinity = PodAffinities.BuildGatewayAffinity(cluster),
            Containers = [BuildContainer(spec.Access!, gateway, image)],
            Volumes = [new V1Volume { Name = SettingsVolume, Secret = settings }],
        };
    }

    static V1Container BuildContainer(RedisClusterAccess access, RedisClusterGateway gateway, string image) => new()
    {
        Name = Container,
        Image = image,
        Args =
        [
            "gateway",
            string.Create(CultureInfo.InvariantCulture, $"--shutdown-delay={TrafficSwitchSeconds(access)}"),
        ],
        TerminationMessagePolicy = "FallbackToLogsOnError",
        Resources = gateway.Resources ?? new V1ResourceRequirements
        {
            Requests = new SortedDictionary<string, Quantity>(StringComparer.Ordinal)
            {
                ["cpu"] = new("100m"),
                ["memory"] = new("64Mi"),
            },
            Limits = new SortedDictionary<string, Quantity>(StringComparer.Ordinal) { ["memory"] = new("512Mi") },
        },
        SecurityContext = new V1SecurityContext
        {
            AllowPrivilegeEscalation = false,
            ReadOnlyRootFilesystem = true,
            Capabilities = new V1Capabilities { Drop = ["ALL"] },
        },
        VolumeMounts =
            [new V1VolumeMount { Name = SettingsVolume, MountPath = GatewaySettings.Directory, ReadOnly = true }],
        ReadinessProbe = Probe("/readyz") with { PeriodSeconds = 2, FailureThreshold = 5 },
        LivenessProbe = Probe("/healthz") with { PeriodSeconds = 20, FailureThreshold = 3 },
    };

    static V1Probe Probe(string path) =>
        new(HttpGet: new V1HTTPGetAction { Path = path, Port = GatewaySettings.HealthPort }, TimeoutSeconds: 5);
}
