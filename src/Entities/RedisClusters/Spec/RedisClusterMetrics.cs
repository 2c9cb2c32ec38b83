namespace Slotwise.Entities;

/// <summary>A metrics exporter sidecar for every server.</summary>
public sealed record RedisClusterMetrics
{
    /// <summary>A release that changes it needs an entry in TemplateVersions, or its upgrade would replace pods.</summary>
    public const string DefaultImage = "quay.io/oliver006/redis_exporter:v1.88.0";

    /// <summary>The exporter's container in every pod.</summary>
    public const string ContainerName = "exporter";

    /// <summary>The container port by which monitors find the exporter.</summary>
    public const string PortName = "metrics";

    /// <summary>The volume with the socket through which the exporter asks its server.</summary>
    public const string VolumeName = "exporter-socket";

    /// <summary>Whether every pod runs an exporter.</summary>
    public bool Enabled { get; init; }

    /// <summary>
    /// The redis_exporter image, by default quay.io/oliver006/redis_exporter:v1.88.0. Use 1.83 or later: older versions
    /// cannot disable their /scrape endpoint.
    /// </summary>
    [StringLength(1024, MinimumLength = 1)]
    public string? Image { get; init; }

    /// <summary>
    /// The port on which the exporter serves /metrics over plain HTTP, 1024 to 65535. The servers use 6379 to 6381, and
    /// one port from 20000 to 29999.
    /// </summary>
    [Range(1024, 65535)]
    public int Port { get; set; } = 9121;

    /// <summary>
    /// CPU and memory of each exporter. Defaults to requests of 10m and 32Mi, and a limit of 128Mi. If spec.resources
    /// has a CPU limit, requests and limits both default to 100m and 128Mi, so that a Guaranteed pod keeps its QoS
    /// class.
    /// </summary>
    public V1ResourceRequirements? Resources { get; init; }
}
