using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway;

/// <summary>How a gateway is to run. The defaults are those of its pod.</summary>
sealed record GatewayOptions
{
    public string SettingsFile { get; init; } = Path.Combine(GatewaySettings.Directory, GatewaySettings.Key);

    /// <summary>The names or addresses at which servers are first looked for; none means the cluster's Services.</summary>
    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>Each client takes 10 kB, and a buffer of 64 kB while bytes wait to be sent.</summary>
    public int MaxConnections { get; init; } = ForMemoryLimit(10_000);

    /// <summary>The same for a cluster with TLS. OpenSSL takes 80 to 160 kB more for each, outside of the heap.</summary>
    public int MaxTlsConnections { get; init; } = ForMemoryLimit(2_000);

    /// <summary>How long a client may wait before its first command. Pools open connections long before they use them.</summary>
    public TimeSpan SilenceTimeout { get; init; } = TimeSpan.FromHours(1);

    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>From a client's first command to its login, where servers demand one. Until then a stranger holds one of a server's connections.</summary>
    public TimeSpan LoginTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long clients are still accepted after SIGTERM. Hosts and load balancers learn late that a pod ends.</summary>
    public TimeSpan ShutdownDelay { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>How long a connection that is drained may wait for its replies.</summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>From what fits into 512Mi, of which the runtime gives the heap 384, to what fits into the pod's limit.</summary>
    static int ForMemoryLimit(int connections) => (int)(connections * GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / (384 << 20));
}
