using System.Net;
using System.Net.Sockets;

namespace Slotwise.Tools.Live;

/// <summary>
/// Reaches servers through the API server. Like <c>kubectl port-forward</c>, it listens on a loopback port for each.
/// </summary>
sealed class ForwardedServers(LiveApi api, string ns) : IRedisServers, IAsyncDisposable
{
    /// <summary>Longer than a reconcile's timeout, as connections cross the API server, kubelet and runtime.</summary>
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The wait for the other servers once one has answered, so that a hung one cannot stall the CLI.
    /// </summary>
    static readonly TimeSpan StragglerTimeout = TimeSpan.FromSeconds(0.5);

    readonly RedisConnectionPool _pool = new(new RedisConnectionOptions { CommandTimeout = ConnectTimeout });
    readonly CancellationTokenSource _shutdown = new();
    readonly Dictionary<(string Pod, int Port), (TcpListener Listener, Task Serving)> _ports = [];
    readonly Lock _lock = new();
    readonly TunnelPool _tunnels = new(api.Client, ns);

    /// <summary>The cluster's pods as they were read last.</summary>
    public IReadOnlyList<V1Pod> Pods { get; set; } = [];

    /// <summary>The last error from opening a port-forward, or null if none has failed.</summary>
    public string? Failure { get; private set; }

    public bool IsForbidden { get; private set; }

    /// <summary>Opens a port-forwarded connection to each server, for the queries that follow to reuse.</summary>
    /// <returns>Whether any server answered.</returns>
    public async Task<bool> TryConnectAsync(ClusterObservation observation, CancellationToken cancellationToken)
    {
        var login = Credentials.ForOperator(observation.CredentialsSecret);
        var answers = observation.Pods.Where(pod => pod.Endpoint is not null).Select(async pod =>
        {
            try
            {
                await Get(pod.Endpoint!.Value, pod.Uid, login)
                    .ExecuteAsync([ServerCommands.Ping], ConnectTimeout, cancellationToken);
                return true;
            }
            catch (RedisException)
            {
                return false;
            }
        }).ToList();
        await foreach (var answer in Task.WhenEach(answers))
        {
            if (await answer)
            {
                await Task.WhenAny(Task.WhenAll(answers), Task.Delay(StragglerTimeout, cancellationToken));
                return true;
            }
        }

        return false;
    }

    public IRedisServer Get(RedisEndpoint endpoint, string key, RedisCredentials? credentials) =>
        _pool.Get(Map(endpoint), key, credentials);

    public Task<IRedisSession> OpenAsync(RedisEndpoint endpoint, RedisCredentials? credentials, TimeSpan timeout, CancellationToken cancellationToken) =>
        _pool.OpenAsync(Map(endpoint), credentials, timeout, cancellationToken);

    public void Forget(string key) => _pool.Forget(key);

    public async ValueTask DisposeAsync()
    {
        await _pool.DisposeAsync();
        await _shutdown.CancelAsync();
        foreach (var (listener, serving) in _ports.Values)
        {
            await serving;
            listener.Dispose();
        }

        _shutdown.Dispose();
        _tunnels.Dispose();
    }

    /// <summary>Maps a pod's address to its local port. Other addresses are returned unchanged.</summary>
    public RedisEndpoint Map(RedisEndpoint endpoint)
    {
        if (Pods.FirstOrDefault(pod => pod.Status?.PodIP == endpoint.Host)?.Metadata.Name is not { } target)
        {
            return endpoint;
        }

        lock (_lock)
        {
            if (!_ports.TryGetValue((target, endpoint.Port), out var port))
            {
                var listener = new TcpListener(IPAddress.Loopback, 0);
                listener.Start();
                _ports[(target, endpoint.Port)] = port = (listener, ServeAsync(listener, target, endpoint.Port));
            }

            return endpoint with { Host = IPAddress.Loopback.ToString(), Port = ((IPEndPoint)port.Listener.LocalEndpoint).Port };
        }
    }

    async Task ServeAsync(TcpListener listener, string pod, int port)
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.RemoveAll(connection => connection.IsCompletedSuccessfully);
                connections.Add(ForwardAsync(await listener.AcceptSocketAsync(_shutdown.Token), pod, port));
            }
        }
        catch (Exception error) when (error is OperationCanceledException or SocketException)
        {
            await Task.WhenAll(connections);
        }
    }

    async Task ForwardAsync(Socket socket, string pod, int port)
    {
        socket.NoDelay = true;
        await using var local = new NetworkStream(socket, ownsSocket: true);
        var isOpen = false;
        try
        {
            // Never reuse this port-forward tunnel: when one copy direction ends, the other may still be reading.
            using var forward = await api.RequestAsync(
                (_, token) => _tunnels.ConnectNewAsync(pod, port, token), _shutdown.Token);
            isOpen = true;
            await await Task.WhenAny(
                local.CopyToAsync(forward, _shutdown.Token), forward.CopyToAsync(local, _shutdown.Token));
        }
        catch (Exception error) when (error is KubernetesApiException or IOException or OperationCanceledException or KubernetesUnreachableException or UserErrorException)
        {
            // The local client only sees its connection close, so record why the port-forward could not be opened.
            Failure = isOpen ? Failure : error.Message;
            IsForbidden |= error is KubernetesApiException { IsForbidden: true };
        }
    }
}
