using System.Net.WebSockets;

namespace Slotwise.Kubernetes.Client;

/// <summary>
/// One connection to a port of a pod. The first byte of a message names its channel: 0 for data, 1 for errors. Each channel begins with the number of the port.
/// </summary>
public sealed class PortForward(WebSocket socket) : IDisposable
{
    internal const string Protocol = "v4.channel.k8s.io";

    const byte Data = 0;
    const int PortLength = 2;
    const int BufferLength = 16 << 10;

    /// <summary>Copies in both directions until one side ends. The caller then disposes of both.</summary>
    public async Task JoinAsync(Stream local, CancellationToken cancellationToken) =>
        await await Task.WhenAny(SendAsync(local, cancellationToken), ReceiveAsync(local, cancellationToken));

    public void Dispose() => socket.Dispose();

    async Task SendAsync(Stream local, CancellationToken cancellationToken)
    {
        var buffer = new byte[BufferLength];
        buffer[0] = Data;
        while (await local.ReadAsync(buffer.AsMemory(1), cancellationToken) is > 0 and var length)
        {
            await socket.SendAsync(buffer.AsMemory(0, 1 + length), WebSocketMessageType.Binary, endOfMessage: true, cancellationToken);
        }
    }

    async Task ReceiveAsync(Stream local, CancellationToken cancellationToken)
    {
        var buffer = new byte[BufferLength];
        byte? channel = null;
        var toSkip = PortLength;
        while (await socket.ReceiveAsync(buffer.AsMemory(), cancellationToken) is { MessageType: not WebSocketMessageType.Close } part)
        {
            var bytes = buffer.AsMemory(0, part.Count);
            if (channel is null && part.Count > 0)
            {
                channel = buffer[0];
                bytes = bytes[1..];
            }

            if (channel == Data)
            {
                var skipped = Math.Min(toSkip, bytes.Length);
                toSkip -= skipped;
                await local.WriteAsync(bytes[skipped..], cancellationToken);
            }

            channel = part.EndOfMessage ? null : channel;
        }
    }
}
