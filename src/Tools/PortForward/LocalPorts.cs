using System.Net;
using System.Net.Sockets;

namespace Slotwise.Tools.PortForward;

/// <summary>Relays one local client's connection to the given pod or, if that is null, to any server.</summary>
delegate Task ConnectionHandler(Stream client, string? pod, CancellationToken cancellationToken);

/// <summary>
/// The loopback ports of <c>slotwise port-forward</c>: a main one for any server, and an ephemeral one per pod. A pod
/// name keeps its port until the command exits, so clients' cached addresses stay valid across pod restarts.
/// </summary>
sealed class LocalPorts : IAsyncDisposable
{
    static readonly TimeSpan AfterFailedAccept = TimeSpan.FromMilliseconds(100);

    readonly CancellationTokenSource _shutdown = new();
    readonly List<Socket> _first = [];
    readonly Dictionary<string, Socket> _ofPods = [];
    readonly List<Task> _accepting = [];
    ConnectionHandler? _serve;
    ForwardText? _text;

    /// <summary>Binds the first port immediately, so that an unusable one fails before any request.</summary>
    /// <exception cref="UserErrorException">The port is unavailable.</exception>
    public LocalPorts(int first)
    {
        try
        {
            _first.Add(Listen(IPAddress.Loopback, first));
            ListenForLocalhost(first);
        }
        catch (SocketException error)
        {
            _first.ForEach(socket => socket.Dispose());
            var cause = error.SocketErrorCode == SocketError.AddressAlreadyInUse ? "is taken by another program" : $"cannot be opened ({error.Message})";
            throw new UserErrorException($"--port {first}: {cause}: give another one, or --port 0 for any that is free", error);
        }
    }

    public RedisEndpoint First => EndpointOf(_first[0]);

    public void Start(ConnectionHandler serve, ForwardText text)
    {
        (_serve, _text) = (serve, text);
        lock (_ofPods)
        {
            _accepting.AddRange(_first.Select(listener => AcceptAsync(listener, pod: null)));
        }
    }

    /// <summary>Opens the pod's port if it has none yet.</summary>
    /// <exception cref="UserErrorException">No more ports can be opened.</exception>
    public RedisEndpoint Of(string pod)
    {
        lock (_ofPods)
        {
            if (!_ofPods.TryGetValue(pod, out var listener))
            {
                _shutdown.Token.ThrowIfCancellationRequested();
                try
                {
                    listener = _ofPods[pod] = Listen(IPAddress.Loopback, 0);
                }
                catch (SocketException error)
                {
                    throw new UserErrorException($"no port can be opened for pod {pod} ({error.Message}): each pod takes an open file, so raise ulimit -n", error);
                }

                _accepting.Add(AcceptAsync(listener, pod));
                _text!.WritePort(pod, EndpointOf(listener));
            }

            return EndpointOf(listener);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _shutdown.CancelAsync();
        Task accepting;
        lock (_ofPods)
        {
            accepting = Task.WhenAll(_accepting);
        }

        await accepting;
        foreach (var listener in _first.Concat(_ofPods.Values))
        {
            listener.Dispose();
        }
    }

    static RedisEndpoint EndpointOf(Socket listener) => new(IPAddress.Loopback.ToString(), ((IPEndPoint)listener.LocalEndPoint!).Port);

    static Socket Listen(IPAddress address, int port)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(address, port));
            socket.Listen();
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // Some clients resolve localhost only to ::1.
    void ListenForLocalhost(int asked)
    {
        try
        {
            _first.Add(Listen(IPAddress.IPv6Loopback, First.Port));
        }
        catch (SocketException error) when (error.SocketErrorCode != SocketError.AddressAlreadyInUse || asked == 0)
        {
            // Listening on ::1 is optional, as this machine may have no IPv6.
        }
    }

    async Task AcceptAsync(Socket listener, string? pod)
    {
        while (!_shutdown.IsCancellationRequested)
        {
            try
            {
                _ = ServeAsync(await listener.AcceptAsync(_shutdown.Token), pod);
            }
            catch (SocketException error)
            {
                _text!.Warn($"a connection cannot be accepted ({error.Message}): each takes two open files, so raise ulimit -n");
                await Task.Delay(AfterFailedAccept, CancellationToken.None);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    async Task ServeAsync(Socket socket, string? pod)
    {
        await using var client = new NetworkStream(socket, ownsSocket: true);
        try
        {
            socket.NoDelay = true;
            await _serve!(client, pod, _shutdown.Token);
        }
        catch (Exception error) when (!_shutdown.IsCancellationRequested)
        {
            _text!.Warn($"a connection failed unexpectedly: {error}");
        }
    }
}
