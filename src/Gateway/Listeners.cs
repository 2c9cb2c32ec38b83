using System.Net.Sockets;

namespace Slotwise.Gateway;

/// <summary>Listens on the ports of the routes.</summary>
/// <param name="serve">Takes over an accepted connection. It must not block.</param>
/// <param name="log">The log.</param>
sealed class Listeners(Action<Socket, int> serve, GatewayLog log) : IDisposable
{
    /// <summary>The delay after a failed accept, such as when no file descriptor is left.</summary>
    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    readonly Dictionary<int, Socket> _open = [];

    /// <summary>Listens on the given TCP ports, and stops listening on all others.</summary>
    /// <returns>Whether all given ports could be opened.</returns>
    public bool Open(IReadOnlyCollection<int> ports)
    {
        foreach (var port in _open.Keys.Except(ports).ToList())
        {
            _open[port].Dispose();
            _open.Remove(port);
        }

        foreach (var port in ports.Where(port => !_open.ContainsKey(port)))
        {
            try
            {
                _ = AcceptAsync(_open[port] = TcpSockets.Listen(port), port);
            }
            catch (SocketException error)
            {
                log.CannotListen(port, error.Message);
            }
        }

        return _open.Count == ports.Count;
    }

    public void Dispose() => Open([]);

    async Task AcceptAsync(Socket listener, int port)
    {
        await Task.Yield();
        while (true)
        {
            try
            {
                serve(await listener.AcceptAsync(), port);
            }
            catch (Exception error) when (error is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return;
            }
            catch (SocketException error) when (error.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
            {
                // The client has already disconnected.
            }
            catch (SocketException error)
            {
                log.CannotListen(port, error.Message);
                await Task.Delay(Pause);
            }
        }
    }
}
