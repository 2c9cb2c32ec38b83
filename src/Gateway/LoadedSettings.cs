using System.Net;
using System.Security.Cryptography;
using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway;

/// <summary>One version of the settings file, validated and indexed.</summary>
sealed class LoadedSettings
{
    readonly GatewaySettings _file;
    readonly Dictionary<int, GatewayRoute> _byPort = [];
    readonly Dictionary<string, GatewayRoute> _byPod = [];
    readonly string _hostSuffix;
    readonly PodResolver _resolver;

    /// <exception cref="FormatException">The content is invalid. The message contains no secret.</exception>
    public LoadedSettings(ReadOnlySpan<byte> json, LoadedSettings? former)
    {
        _file = GatewaySettings.Parse(json)
            ?? throw new FormatException("it is not JSON, or a field is missing or has the wrong type");
        Stamp = GatewaySettings.StampOf(json);
        _hostSuffix = HostOf("");
        _resolver = new PodResolver(new(_file.Namespace, _file.Cluster));
        foreach (var route in _file.Routes)
        {
            if (route is not { ListenPort: > 0 and <= IPEndPoint.MaxPort } || !_byPort.TryAdd(route.ListenPort, route))
            {
                throw new FormatException($"listenPort is {route?.ListenPort}, but each route needs its own, from 1 to 65535");
            }

            if (route.Pod is { } pod)
            {
                _byPod[pod] = route;
            }
        }

        try
        {
            Tls = _file.Tls is null ? null : _file.Tls == former?._file.Tls ? former.Tls : new LoadedTls(_file.Tls, former?.Tls);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or NotSupportedException)
        {
            throw new FormatException($"its certificate cannot be used: {error.Message}", error);
        }
    }

    public string Stamp { get; }

    /// <summary>The TLS settings; null if TLS is off.</summary>
    public LoadedTls? Tls { get; }

    public bool RequiresTls => _file.Tls?.Mode == TlsMode.Required;

    public bool RequiresLogin => _file.RequiresLogin;

    public IReadOnlyCollection<int> ListenPorts => _byPort.Keys;

    public IReadOnlyCollection<string> Pods => _byPod.Keys;

    public RedisCredentials Credentials => new(GatewaySettings.User, _file.Password);

    public int ServerPort => Tls is null ? ClusterPorts.Data : ClusterPorts.Tls;

    /// <summary>
    /// The client Service, whose address is never stale, and the headless one, which lists every pod.
    /// </summary>
    public IReadOnlyList<string> Services =>
        [
            $"{ClusterNames.ClientService(_file.Cluster)}.{_file.Namespace}.svc",
            $"{ClusterNames.HeadlessService(_file.Cluster)}.{_file.Namespace}.svc",
        ];

    /// <summary>A pod that every cluster has. Servers share a certificate, so its name validates any of them.</summary>
    public string FirstPod => ClusterNames.Pod(_file.Cluster, 0, 0);

    public GatewayRoute? RouteAt(int listenPort) => _byPort.GetValueOrDefault(listenPort);

    public GatewayRoute? RouteTo(string pod) => _byPod.GetValueOrDefault(pod);

    public string ProbeReplyOf(GatewayRoute route) => _file.ProbeReplyOf(route, Stamp);

    /// <summary>Returns the pod's hostname, which the servers' certificate covers.</summary>
    public string HostOf(string pod) => ClusterNames.StableHost(new(_file.Namespace, _file.Cluster), pod);

    /// <summary>Returns the pod for a hostname; null if it is not in this cluster.</summary>
    public string? PodOf(string hostname) => hostname.EndsWith(_hostSuffix, StringComparison.Ordinal) ? hostname[..^_hostSuffix.Length] : null;

    /// <summary>Returns the pod for a CLUSTER NODES entry; null if it is not in this cluster.</summary>
    public string? PodOf(ClusterNode node) => _resolver.PodOf(node);

    public override string ToString() => $"{_file}, {_file.Tls?.ToString() ?? "no TLS"}";
}
