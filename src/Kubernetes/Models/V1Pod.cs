namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(ApiVersion = "v1", Kind = "Pod", PluralName = "pods")]
public sealed record V1Pod : KubernetesObject<V1Pod>, IKubernetesObject<V1Pod>
{
    /// <summary>The subresource for the resources of a running pod. Its patches merge containers by name.</summary>
    public const string Resize = "resize";

    public static JsonTypeInfo<V1Pod> JsonTypeInfo => KubernetesJson.Default.V1Pod;

    public V1PodSpec? Spec { get; init; }

    public V1PodStatus? Status { get; init; }
}

public sealed record V1PodSpec
{
    public IReadOnlyList<V1Container>? InitContainers { get; init; }

    public IReadOnlyList<V1Container> Containers { get; init => field = value ?? []; } = [];

    public IReadOnlyList<V1Volume>? Volumes { get; init; }

    public string? RestartPolicy { get; init; }

    public long? TerminationGracePeriodSeconds { get; init; }

    public long? ActiveDeadlineSeconds { get; init; }

    public IReadOnlyList<V1PodReadinessGate>? ReadinessGates { get; init; }

    /// <summary><c>ClusterFirst</c>, <c>Default</c> (the node's own) or <c>None</c>.</summary>
    public string? DnsPolicy { get; init; }

    public V1PodDNSConfig? DnsConfig { get; init; }

    public IReadOnlyList<V1HostAlias>? HostAliases { get; init; }

    public bool? ShareProcessNamespace { get; init; }

    public bool? SetHostnameAsFQDN { get; init; }

    public string? ServiceAccountName { get; init; }

    public bool? AutomountServiceAccountToken { get; init; }

    public string? NodeName { get; init; }

    public IReadOnlyDictionary<string, string>? NodeSelector { get; init; }

    public string? Hostname { get; init; }

    public string? Subdomain { get; init; }

    public bool? HostNetwork { get; init; }

    public bool? HostPID { get; init; }

    public bool? HostIPC { get; init; }

    public bool? EnableServiceLinks { get; init; }

    public V1PodSecurityContext? SecurityContext { get; init; }

    public IReadOnlyList<V1LocalObjectReference>? ImagePullSecrets { get; init; }

    public V1Affinity? Affinity { get; init; }

    public IReadOnlyList<V1Toleration>? Tolerations { get; init; }

    public IReadOnlyList<V1TopologySpreadConstraint>? TopologySpreadConstraints { get; init; }

    public string? PriorityClassName { get; init; }

    public string? SchedulerName { get; init; }

    public string? RuntimeClassName { get; init; }

    /// <summary>What the runtime class costs besides the containers. Admission sets it.</summary>
    public IReadOnlyDictionary<string, Quantity>? Overhead { get; init; }

    /// <summary>The pod-level resources, which replace the sum over its containers.</summary>
    public V1ResourceRequirements? Resources { get; init; }

    /// <summary>The pod is not scheduled while there are any; whoever added one removes it.</summary>
    public IReadOnlyList<V1PodSchedulingGate>? SchedulingGates { get; init; }
}

public sealed record V1PodReadinessGate { public required string ConditionType { get; init; } }

public sealed record V1PodDNSConfig(
    IReadOnlyList<string>? Nameservers = null,
    IReadOnlyList<string>? Searches = null,
    IReadOnlyList<V1PodDNSConfigOption>? Options = null);

public sealed record V1PodDNSConfigOption(string? Name = null, string? Value = null);

public sealed record V1HostAlias
{
    public required string Ip { get; init; }

    public IReadOnlyList<string>? Hostnames { get; init; }
}

public sealed record V1PodSecurityContext(
    bool? RunAsNonRoot = null,
    long? RunAsUser = null,
    long? RunAsGroup = null,
    long? FsGroup = null,
    IReadOnlyList<long>? SupplementalGroups = null,
    string? FsGroupChangePolicy = null,
    V1SeccompProfile? SeccompProfile = null);

public sealed record V1SeccompProfile
{
    public required string Type { get; init; }

    public string? LocalhostProfile { get; init; }
}

public sealed record V1LocalObjectReference { public string? Name { get; init; } }

public sealed record V1PodStatus(
    string? Phase = null,
    string? Reason = null,
    string? Message = null,
    string? PodIP = null,
    DateTimeOffset? StartTime = null,
    IReadOnlyList<V1Condition>? Conditions = null,
    IReadOnlyList<V1ContainerStatus>? InitContainerStatuses = null,
    IReadOnlyList<V1ContainerStatus>? ContainerStatuses = null);

public sealed record V1PodSchedulingGate { public required string Name { get; init; } }

public sealed record V1ContainerStatus
{
    public required string Name { get; init; }

    public string? Image { get; init; }

    /// <summary>Differs between two runs of the same container.</summary>
    public string? ContainerID { get; init; }

    public bool Ready { get; init; }

    public bool? Started { get; init; }

    public int RestartCount { get; init; }

    /// <summary>The running container's actual resources; null where the kubelet cannot resize it.</summary>
    public V1ResourceRequirements? Resources { get; init; }

    public V1ContainerState? State { get; init; }

    public V1ContainerState? LastState { get; init; }
}

/// <summary>Exactly one of the three is set.</summary>
public sealed record V1ContainerState(
    V1ContainerStateWaiting? Waiting = null,
    V1ContainerStateRunning? Running = null,
    V1ContainerStateTerminated? Terminated = null);

public sealed record V1ContainerStateWaiting(string? Reason = null, string? Message = null);

public sealed record V1ContainerStateRunning { public DateTimeOffset? StartedAt { get; init; } }

public sealed record V1ContainerStateTerminated(
    int ExitCode = 0,
    int? Signal = null,
    string? Reason = null,
    string? Message = null,
    DateTimeOffset? StartedAt = null,
    DateTimeOffset? FinishedAt = null,
    string? ContainerID = null);
