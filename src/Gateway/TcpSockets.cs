using System.Net;
using System.Net.Sockets;

namespace Slotwise.Gateway;

/// <summary>Creates and tunes the sockets on both sides of a relay.</summary>
static class TcpSockets
{
    /// <summary>
    /// The limit on queued bytes for each of a slow client's two sockets. The kernel's defaults are megabytes, and
    /// count as the pod's memory. Bytes in flight to a client do not count, so a distant one is not throttled.
    /// </summary>
    const int MaxWaiting = 128 << 10;

    /// <summary>TCP_NOTSENT_LOWAT of Linux.</summary>
    const int NotSentLimit = 25;

    /// <summary>Listens on all IPv4 addresses, and on IPv6 if the kernel supports it.</summary>
    public static Socket Listen(int port)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(socket.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, port));
            socket.Listen();
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <exception cref="SocketException">The connection failed or timed out.</exception>
    public static async Task<Socket> ConnectAsync(string ip, int port, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var address = IPAddress.Parse(ip);
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        try
        {
            Tune(socket);
            socket.ReceiveBufferSize = MaxWaiting;
            await socket.ConnectAsync(address, port, deadline.Token);
            return socket;
        }
        catch (Exception error)
        {
            socket.Dispose();
            if (error is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            {
                throw new SocketException((int)SocketError.TimedOut);
            }

            throw;
        }
    }

    /// <summary>
    /// Disables Nagle's algorithm, and sets keepalive to drop an idle connection to a dead peer in 45 s.
    /// </summary>
    public static void Tune(Socket socket)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 10);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
        if (OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, NotSentLimit, BitConverter.GetBytes(MaxWaiting));
        }
    }
}
