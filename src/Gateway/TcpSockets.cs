using System.Net;
using System.Net.Sockets;

namespace Slotwise.Gateway;

/// <summary>The sockets on both sides of a relay.</summary>
static class TcpSockets
{
    /// <summary>
    /// So much may wait in the kernel for a slow client, on each of its two sockets. The kernel's own limits are megabytes, and count as the pod's memory.
    /// Bytes on their way to a client are not counted, so one that is far away is not slowed down.
    /// </summary>
    const int MaxWaiting = 128 << 10;

    /// <summary>TCP_NOTSENT_LOWAT of Linux.</summary>
    const int NotSentLimit = 25;

    /// <summary>On every address, of IPv4 and, where the kernel has it, of IPv6.</summary>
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

    /// <exception cref="SocketException">Also when the time is up.</exception>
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

    /// <summary>Small writes are not delayed, and an idle connection ends 45 s after its peer has vanished.</summary>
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
