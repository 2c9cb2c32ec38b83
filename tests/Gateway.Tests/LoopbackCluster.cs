using System.Net.Sockets;
using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Gateway.Tests;

/// <summary>The masters of the cluster shop/orders on loopback addresses, and the settings of a gateway to them.</summary>
sealed class LoopbackCluster : IAsyncDisposable
{
    public const string Password = "password-of-the-gateway";

    /// <summary>The name that clients are told, and that the certificate has.</summary>
    public const string OutsideHost = "orders.example.com";

    // Above the ports of Kubernetes, and below those of other tests' servers and of outgoing connections.
    const int FirstPort = 10300;
    const int Ports = 1700;

    static int _lastPort = Random.Shared.Next(Ports);

    readonly string _network = $"127.{Random.Shared.Next(100, 255)}.{Random.Shared.Next(255)}";
    readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("slotwise-gateway-");
    readonly List<LoopbackServer> _servers = [];
    int _lastAddress;

    public TestAuthority Authority { get; } = new(DateTimeOffset.UtcNow);

    public LoopbackServer this[int index] => _servers[index];

    /// <summary>The first route leads to any member, the others to the masters in their order.</summary>
    public GatewaySettings Settings { get; private set; } = null!;

    /// <summary>Starts servers that know each other from their nodes.conf, which takes no time.</summary>
    public static async Task<LoopbackCluster> StartAsync(int masters, bool hasTls = false, params string[] arguments)
    {
        var cluster = new LoopbackCluster();
        var tls = hasTls ? cluster.IssueTls() : null;
        string[] all = tls is null ? arguments : [.. cluster.DirectivesOf(tls).SelectMany(pair => new[] { $"--{pair.Name}", pair.Value }), .. arguments];
        var servers = Enumerable.Range(0, masters).Select(shard => cluster.Add($"orders-{shard}-0", arguments: all)).ToList();
        foreach (var server in servers)
        {
            var lines = servers.Select((node, index) =>
                $"{node.Id} {node.Ip}:{ClusterPorts.Data}@{LoopbackServer.BusPort},{node.Hostname} {(node == server ? "myself," : "")}master - 0 0 {index + 1} connected "
                + $"{SlotSet.SlotCount * index / masters}-{(SlotSet.SlotCount * (index + 1) / masters) - 1}");
            await File.WriteAllLinesAsync(server.NodesFile, [.. lines, $"vars currentEpoch {masters} lastVoteEpoch 0"]);
        }

        await Task.WhenAll(servers.Select(server => server.StartAsync()));
        cluster.Settings = new GatewaySettings("shop", "orders", "uid", Password, [NewRoute(null), .. servers.Select(server => NewRoute(server.Pod))], tls);
        return cluster;
    }

    public static GatewayRoute NewRoute(string? pod)
    {
        while (true)
        {
            var port = FirstPort + (Interlocked.Increment(ref _lastPort) % Ports);
            try
            {
                using var listener = TcpListener.Create(port);
                listener.Start();
                return new GatewayRoute(port, pod, OutsideHost, port + 30000);
            }
            catch (SocketException)
            {
            }
        }
    }

    public string NewAddress() => $"{_network}.{++_lastAddress}";

    /// <summary>A server that is not started, and knows no other.</summary>
    public LoopbackServer Add(string pod, string cluster = "orders", string password = Password, params string[] arguments)
    {
        string[] user = ["--user", GatewaySettings.User, "on", $">{password}", "+hello", "+ping", "+cluster|nodes"];
        _servers.Add(new LoopbackServer(pod, ClusterNames.StableHost(new("shop", cluster), pod), NewAddress(), [.. user, .. arguments]));
        return _servers[^1];
    }

    public GatewayTls IssueTls(TestAuthority? authority = null, double daysLeft = 90)
    {
        var (certificate, key) = (authority ?? Authority).Issue(["*.orders-nodes.shop.svc", OutsideHost], daysAgo: 10, daysLeft);
        return new GatewayTls(certificate, key, Authority.Root, TlsMode.Optional, ClientCertificates.None);
    }

    /// <summary>What gives a server this certificate. It asks its clients for one.</summary>
    public (string Name, string Value)[] DirectivesOf(GatewayTls tls) =>
        [("tls-cert-file", Write(tls.Certificate)), ("tls-key-file", Write(tls.Key)), ("tls-ca-cert-file", Write(tls.Authorities)), ("tls-port", $"{ClusterPorts.Tls}")];

    /// <summary>The path of a new file with this text.</summary>
    public string Write(string text)
    {
        var path = Path.Combine(_directory.FullName, Path.GetRandomFileName());
        File.WriteAllText(path, text);
        return path;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(server => server.DisposeAsync().AsTask()));
        Authority.Dispose();
        _directory.Delete(recursive: true);
    }
}
