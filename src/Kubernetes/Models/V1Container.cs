namespace Slotwise.Kubernetes.Models;

public sealed record V1Container
{
    public required string Name { get; init; }

    public string? Image { get; init; }

    public string? ImagePullPolicy { get; init; }

    public IReadOnlyList<string>? Command { get; init; }

    public IReadOnlyList<string>? Args { get; init; }

    public string? WorkingDir { get; init; }

    public IReadOnlyList<V1ContainerPort>? Ports { get; init; }

    public IReadOnlyList<V1EnvVar>? Env { get; init; }

    public IReadOnlyList<V1EnvFromSource>? EnvFrom { get; init; }

    public V1ResourceRequirements? Resources { get; init; }

    public IReadOnlyList<V1ContainerResizePolicy>? ResizePolicy { get; init; }

    public IReadOnlyList<V1VolumeMount>? VolumeMounts { get; init; }

    public V1Probe? StartupProbe { get; init; }

    public V1Probe? ReadinessProbe { get; init; }

    public V1Probe? LivenessProbe { get; init; }

    public V1Lifecycle? Lifecycle { get; init; }

    public V1SecurityContext? SecurityContext { get; init; }

    public string? TerminationMessagePath { get; init; }

    public string? TerminationMessagePolicy { get; init; }

    public string? RestartPolicy { get; init; }
}

public sealed record V1ContainerPort
{
    public string? Name { get; init; }

    public required int ContainerPort { get; init; }

    public string? Protocol { get; init; }
}

public sealed record V1EnvVar
{
    public required string Name { get; init; }

    public string? Value { get; init; }

    public V1EnvVarSource? ValueFrom { get; init; }
}

public sealed record V1EnvVarSource(
    V1ObjectFieldSelector? FieldRef = null,
    V1ResourceFieldSelector? ResourceFieldRef = null,
    V1KeySelector? ConfigMapKeyRef = null,
    V1KeySelector? SecretKeyRef = null);

public sealed record V1EnvFromSource(
    string? Prefix = null,
    V1OptionalReference? ConfigMapRef = null,
    V1OptionalReference? SecretRef = null);

public sealed record V1OptionalReference(string? Name = null, bool? Optional = null);

public sealed record V1ObjectFieldSelector
{
    public string? ApiVersion { get; init; }

    public required string FieldPath { get; init; }
}

public sealed record V1ResourceFieldSelector
{
    public string? ContainerName { get; init; }

    public required string Resource { get; init; }

    public Quantity? Divisor { get; init; }
}

public sealed record V1KeySelector
{
    /// <summary>The object's name.</summary>
    public string? Name { get; init; }

    /// <summary>The key in its data.</summary>
    public required string Key { get; init; }

    /// <summary>Whether the pod starts without the key.</summary>
    public bool? Optional { get; init; }
}

/// <summary>Amounts asked for and amounts not to be exceeded, by resource name.</summary>
public sealed record V1ResourceRequirements
{
    /// <summary>Amounts that the container must not exceed, such as <c>memory: 1Gi</c>.</summary>
    public IReadOnlyDictionary<string, Quantity>? Limits { get; init; }

    /// <summary>Amounts that the scheduler sets aside, such as <c>cpu: 100m</c>.</summary>
    public IReadOnlyDictionary<string, Quantity>? Requests { get; init; }
}

public sealed record V1VolumeMount
{
    public required string Name { get; init; }

    public required string MountPath { get; init; }

    public string? SubPath { get; init; }

    public bool? ReadOnly { get; init; }
}

public sealed record V1Lifecycle(V1LifecycleHandler? PostStart = null, V1LifecycleHandler? PreStop = null);

public sealed record V1SleepAction { public required long Seconds { get; init; } }

public sealed record V1LifecycleHandler(
    V1ExecAction? Exec = null,
    V1HTTPGetAction? HttpGet = null,
    V1TCPSocketAction? TcpSocket = null,
    V1SleepAction? Sleep = null);

public sealed record V1ExecAction { public IReadOnlyList<string>? Command { get; init; } }

public sealed record V1HTTPGetAction
{
    public string? Host { get; init; }

    public string? Path { get; init; }

    public required IntOrString Port { get; init; }

    public string? Scheme { get; init; }

    public IReadOnlyList<V1HTTPHeader>? HttpHeaders { get; init; }
}

public sealed record V1HTTPHeader
{
    public required string Name { get; init; }

    public required string Value { get; init; }
}

public sealed record V1TCPSocketAction
{
    public string? Host { get; init; }

    public required IntOrString Port { get; init; }
}

/// <summary>Asks the service <c>grpc.health.v1.Health</c>.</summary>
public sealed record V1GRPCAction
{
    public required int Port { get; init; }

    /// <summary>The service name in the gRPC health check; empty to check the server as a whole.</summary>
    public string? Service { get; init; }
}

/// <summary>Exactly one of the four actions is set.</summary>
public sealed record V1Probe(
    V1ExecAction? Exec = null,
    V1HTTPGetAction? HttpGet = null,
    V1TCPSocketAction? TcpSocket = null,
    V1GRPCAction? Grpc = null,
    int? InitialDelaySeconds = null,
    int? PeriodSeconds = null,
    int? TimeoutSeconds = null,
    int? SuccessThreshold = null,
    int? FailureThreshold = null,
    long? TerminationGracePeriodSeconds = null);

public sealed record V1SecurityContext(
    bool? AllowPrivilegeEscalation = null,
    bool? Privileged = null,
    bool? ReadOnlyRootFilesystem = null,
    bool? RunAsNonRoot = null,
    long? RunAsUser = null,
    long? RunAsGroup = null,
    V1Capabilities? Capabilities = null,
    V1SeccompProfile? SeccompProfile = null);

public sealed record V1Capabilities(IReadOnlyList<string>? Add = null, IReadOnlyList<string>? Drop = null);

public sealed record V1Volume
{
    public required string Name { get; init; }

    public V1EmptyDirVolumeSource? EmptyDir { get; init; }

    public V1ConfigMapVolumeSource? ConfigMap { get; init; }

    public V1SecretVolumeSource? Secret { get; init; }

    public V1PersistentVolumeClaimVolumeSource? PersistentVolumeClaim { get; init; }

    [JsonPropertyName("downwardAPI")]
    public V1DownwardAPIVolumeSource? DownwardAPI { get; init; }

    public V1ProjectedVolumeSource? Projected { get; init; }
}

public sealed record V1EmptyDirVolumeSource(string? Medium = null, Quantity? SizeLimit = null);

public sealed record V1KeyToPath
{
    public required string Key { get; init; }

    public required string Path { get; init; }

    public int? Mode { get; init; }
}

public sealed record V1ConfigMapVolumeSource(
    string? Name = null,
    int? DefaultMode = null,
    bool? Optional = null,
    IReadOnlyList<V1KeyToPath>? Items = null);

public sealed record V1SecretVolumeSource(
    string? SecretName = null,
    int? DefaultMode = null,
    bool? Optional = null,
    IReadOnlyList<V1KeyToPath>? Items = null);

public sealed record V1PersistentVolumeClaimVolumeSource
{
    public required string ClaimName { get; init; }

    public bool? ReadOnly { get; init; }
}

public sealed record V1DownwardAPIVolumeSource(
    int? DefaultMode = null,
    IReadOnlyList<V1DownwardAPIVolumeFile>? Items = null);

public sealed record V1DownwardAPIVolumeFile
{
    public required string Path { get; init; }

    public V1ObjectFieldSelector? FieldRef { get; init; }

    public V1ResourceFieldSelector? ResourceFieldRef { get; init; }

    public int? Mode { get; init; }
}

public sealed record V1ProjectedVolumeSource(
    int? DefaultMode = null,
    IReadOnlyList<V1VolumeProjection>? Sources = null);

public sealed record V1VolumeProjection
{
    public V1ConfigMapVolumeSource? ConfigMap { get; init; }

    public V1ProjectedSecret? Secret { get; init; }

    [JsonPropertyName("downwardAPI")]
    public V1DownwardAPIVolumeSource? DownwardAPI { get; init; }

    public V1ServiceAccountTokenProjection? ServiceAccountToken { get; init; }
}

public sealed record V1ServiceAccountTokenProjection
{
    /// <summary>The intended audience of the token; null for the API server.</summary>
    public string? Audience { get; init; }

    /// <summary>The requested lifetime of the token; an hour by default.</summary>
    public long? ExpirationSeconds { get; init; }

    /// <summary>The path of the token file, relative to the volume's root.</summary>
    public required string Path { get; init; }
}

public sealed record V1ProjectedSecret(
    string? Name = null,
    bool? Optional = null,
    IReadOnlyList<V1KeyToPath>? Items = null);

public sealed record V1ContainerResizePolicy(string? ResourceName = null, string? RestartPolicy = null);
