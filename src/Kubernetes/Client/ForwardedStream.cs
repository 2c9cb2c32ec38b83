using System.Buffers;
using System.Net.WebSockets;
using System.Text;

namespace Slotwise.Kubernetes.Client;

/// <summary>
/// A port-forward connection to a pod. It opens before the pod accepts it, so a closed port causes an <see
/// cref="IOException"/> on the first read. Each message starts with a channel byte: 0 for data, 1 for errors. Each
/// channel starts with the port number.
/// </summary>
public sealed class ForwardedStream(WebSocket socket) : DuplexStream
{
    const byte Data = 0;
    const int PortLength = 2;
    const int MaxErrorLength = 1024;

    readonly byte[] _byte = new byte[1];
    int _dataToSkip = PortLength;
    int _errorToSkip = PortLength;

    // The port-forward channel (0 data, 1 errors) of the WebSocket message being read; null between messages.
    byte? _channel;

    /// <summary>With an empty buffer it waits until there is something to read.</summary>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            while (socket.State != WebSocketState.CloseReceived)
            {
                if (_channel is null)
                {
                    var header = await socket.ReceiveAsync(_byte.AsMemory(), cancellationToken);
                    _channel = header is { Count: 1, EndOfMessage: false } ? _byte[0] : null;
                }
                else if (_channel != Data)
                {
                    await ReadErrorAsync(cancellationToken);
                }
                else if (_dataToSkip > 0)
                {
                    _dataToSkip -= await ReceiveAsync(_byte, cancellationToken);
                }
                else if (buffer.IsEmpty)
                {
                    break;
                }
                else if (await ReceiveAsync(buffer, cancellationToken) is > 0 and var length)
                {
                    return length;
                }
            }

            return 0;
        }
        catch (Exception error) when (IsConnectionFailure(error, cancellationToken))
        {
            throw new IOException(error.Message, error);
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var message = ArrayPool<byte>.Shared.Rent(1 + buffer.Length);
        try
        {
            message[0] = Data;
            buffer.CopyTo(message.AsMemory(1));
            await socket.SendAsync(message.AsMemory(0, 1 + buffer.Length), WebSocketMessageType.Binary, endOfMessage: true, cancellationToken);
        }
        catch (Exception error) when (IsConnectionFailure(error, cancellationToken))
        {
            throw new IOException(error.Message, error);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(message);
        }
    }

    protected override void Dispose(bool disposing)
    {
        socket.Dispose();
        base.Dispose(disposing);
    }

    // A WebSocket that has failed in one direction cancels the other.
    static bool IsConnectionFailure(Exception error, CancellationToken cancellationToken) =>
        error is WebSocketException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested);

    async ValueTask ReadErrorAsync(CancellationToken cancellationToken)
    {
        var text = new byte[MaxErrorLength];
        var length = await ReceiveAsync(text, cancellationToken);
        var skipped = Math.Min(_errorToSkip, length);
        _errorToSkip -= skipped;
        if (length > skipped)
        {
            throw new IOException(Encoding.UTF8.GetString(text, skipped, length - skipped));
        }
    }

    async ValueTask<int> ReceiveAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var part = await socket.ReceiveAsync(buffer, cancellationToken);
        _channel = part.EndOfMessage ? null : _channel;
        return part.Count;
    }
}
