using System.Net;
using System.Net.Sockets;
using Slotwise.Kubernetes.Api;
using Slotwise.Reconcilers.State;

namespace Slotwise.Tools.Live;

/// <summary>Reaches the servers in pods through the API server. Like <c>kubectl port-forward</c>, it listens on a port of loopback for each.</summary>
sealed class ForwardedNodes(LiveApi api, IReadOnlyList<V1Pod> pods) : IRedisNodes, IAsyncDisposable
{
    /// <summary>A new connection passes the API server, a kubelet and a container runtime. That takes longer than a pass would wait.</summary>
    public static readonly TimeSpan ConnectWithin = TimeSpan.FromSeconds(3);

    /// <summary>Once one server has answered, the way is open. One that hangs must not use up the command's time.</summary>
    static readonly TimeSpan OthersWithin = TimeSpan.FromSeconds(0.5);

    readonly RedisConnectionPool _pool = new(new RedisConnectionOptions { CommandTimeout = ConnectWithin });
    readonly CancellationTokenSource _end = new();
    readonly Dictionary<(string Host, int Port), (TcpListener Listener, Task Serving)> _ports = [];
    readonly Lock _lock = new();

    /// <summary>Why the API server last forwarded no connection; null if it always did.</summary>
    public string? Failure { get; private set; }

    /// <summary>Opens the connections that the next observation will use.</summary>
    /// <returns>Whether any server answered.</returns>
    public async Task<bool> TryConnectAsync(ClusterObservation observation, CancellationToken cancellationToken)
    {
        var login = Credentials.ForOperator(observation.CredentialsSecret);
        var answers = observation.Pods.Where(pod => pod.Endpoint is not null).Select(async pod =>
        {
            try
            {
                await Get(pod.Endpoint!.Value, pod.Uid, login).ExecuteAsync([ServerCommands.Ping], ConnectWithin, cancellationToken);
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
                await Task.WhenAny(Task.WhenAll(answers), Task.Delay(OthersWithin, cancellationToken));
                return true;
            }
        }

        return false;
    }

    public IRedisNode Get(RedisEndpoint endpoint, string key, RedisCredentials? credentials) => _pool.Get(Map(endpoint), key, credentials);

    public Task<IRedisSession> OpenAsync(RedisEndpoint endpoint, RedisCredentials? credentials, TimeSpan timeout, CancellationToken cancellationToken) =>
        _pool.OpenAsync(Map(endpoint), credentials, timeout, cancellationToken);

    public void Forget(string key) => _pool.Forget(key);

    public async ValueTask DisposeAsync()
    {
        await _pool.DisposeAsync();
        await _end.CancelAsync();
        foreach (var (listener, serving) in _ports.Values)
        {
            await serving;
            listener.Dispose();
        }

        _end.Dispose();
    }

    /// <summary>An address of no pod of this cluster stays as it is.</summary>
    RedisEndpoint Map(RedisEndpoint endpoint)
    {
        if (pods.FirstOrDefault(pod => pod.Status?.PodIP == endpoint.Host) is not { } target)
        {
            return endpoint;
        }

        lock (_lock)
        {
            if (!_ports.TryGetValue((endpoint.Host, endpoint.Port), out var port))
            {
                var listener = new TcpListener(IPAddress.Loopback, 0);
                listener.Start();
                _ports[(endpoint.Host, endpoint.Port)] = port = (listener, ServeAsync(listener, NamespacedName.Of(target), endpoint.Port));
            }

            return endpoint with { Host = IPAddress.Loopback.ToString(), Port = ((IPEndPoint)port.Listener.LocalEndpoint).Port };
        }
    }

    async Task ServeAsync(TcpListener listener, NamespacedName pod, int port)
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.Add(ForwardAsync(await listener.AcceptSocketAsync(_end.Token), pod, port));
            }
        }
        catch (Exception error) when (error is OperationCanceledException or SocketException)
        {
            await Task.WhenAll(connections);
        }
    }

    async Task ForwardAsync(Socket socket, NamespacedName pod, int port)
    {
        await using var local = new NetworkStream(socket, ownsSocket: true);
        var isOpen = false;
        try
        {
            await using var forward = await api.AskAsync((client, token) => client.ForwardAsync(pod.Namespace, pod.Name, port, token), _end.Token);
            isOpen = true;
            await await Task.WhenAny(local.CopyToAsync(forward, _end.Token), forward.CopyToAsync(local, _end.Token));
        }
        catch (Exception error) when (error is KubernetesApiException or IOException or OperationCanceledException or KubernetesUnreachableException or UserErrorException)
        {
            // Whoever asked sees a connection that ended.
            Failure = isOpen ? Failure : error.Message;
        }
    }
}
