using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway;

/// <summary>The gateway's options. The defaults are those for its pod.</summary>
sealed record GatewayOptions
{
    public string SettingsFile { get; init; } = Path.Combine(GatewaySettings.Directory, GatewaySettings.Key);

    /// <summary>The hosts that the gateway first asks for CLUSTER NODES; empty means the cluster's Services.</summary>
    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>The connection limit. Each client takes 10 kB, plus a 64 kB buffer while a write is pending.</summary>
    public int MaxConnections { get; init; } = ForMemoryLimit(10_000);

    /// <summary>The connection limit with TLS. OpenSSL takes another 80 to 160 kB of native memory for each.</summary>
    public int MaxTlsConnections { get; init; } = ForMemoryLimit(2_000);

    /// <summary>The idle timeout before the first command. Pools open connections long before they use them.</summary>
    public TimeSpan FirstCommandTimeout { get; init; } = TimeSpan.FromHours(1);

    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The time from the first command to a required login. It limits how long an unauthenticated client holds a server
    /// connection.
    /// </summary>
    public TimeSpan LoginTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long clients are accepted after SIGTERM, as nodes and load balancers learn of it late.</summary>
    public TimeSpan ShutdownDelay { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>How long a draining connection may wait for its replies.</summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Scales a limit that fits a 512Mi pod, whose heap gets 384 MiB, to the actual memory limit.</summary>
    static int ForMemoryLimit(int connections) => (int)(connections * GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / (384 << 20));
}
