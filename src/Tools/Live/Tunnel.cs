using System.Buffers;
using System.Buffers.Binary;
using System.Net.WebSockets;
using System.Text;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Tools.Live;

/// <summary>
/// A port-forward to one pod, as kubectl does it: SPDY/3.1 in a WebSocket. It carries connections one after another,
/// and a new one costs no round trip. It never carries two at once: container runtimes have no flow control, so a
/// client that does not read would block the others.
/// </summary>
sealed class Tunnel(WebSocket socket) : IDisposable
{
    const int MaxErrorBytes = 1024;

    static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);

    readonly byte[] _header = new byte[SpdyFrames.HeaderLength];

    // The SPDY stream ID for the current connection's data. Its error stream has this ID minus 2.
    int _dataStream = -1;
    bool _isClosed;

    // The pending read of a frame header. The next connection inherits it, as cancelling it aborts the WebSocket.
    Task? _readingHeader;

    // The SPDY frame that is being read: its stream ID, and how many of its bytes are still unread.
    int _stream;
    int _left;

    /// <summary>Opens a connection. If the port is closed, the first read throws <see cref="IOException"/>.</summary>
    /// <param name="port">The pod's port.</param>
    /// <param name="onFree">Receives the tunnel when the connection is disposed, if it is reusable.</param>
    /// <param name="cancellationToken">Aborts the tunnel.</param>
    public async Task<Stream> ConnectAsync(int port, Action<Tunnel> onFree, CancellationToken cancellationToken)
    {
        var isFirst = _dataStream < 0;
        _dataStream += 4;
        await SendAsync(
            (byte[])[.. SpdyFrames.Open(_dataStream - 2, "error", port, _dataStream, isFirst), .. SpdyFrames.Open(_dataStream, "data", port, _dataStream, isFirst: false)],
            cancellationToken);
        return new Connection(this, onFree);
    }

    public void Dispose() => socket.Dispose();

    // A WebSocket that has failed in one direction cancels the other.
    static bool IsDisconnect(Exception error, CancellationToken cancellationToken) =>
        error is WebSocketException or ObjectDisposedException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested);

    async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        while (_left == 0 || _stream != _dataStream)
        {
            if (_isClosed)
            {
                return 0;
            }

            if (_left > 0)
            {
                await ReadOtherFrameAsync(cancellationToken);
                continue;
            }

            await (_readingHeader ??= ReadExactlyAsync(_header, CancellationToken.None)).WaitAsync(cancellationToken);
            _readingHeader = null;
            _stream = BinaryPrimitives.ReadInt32BigEndian(_header);
            _left = BinaryPrimitives.ReadInt32BigEndian(_header.AsSpan(4)) & 0xFFFFFF;

            // The connection ends when its SPDY error stream closes, as the data stream always closes before that.
            _isClosed = (_stream == _dataStream - 2 && (_header[4] & SpdyFrames.Fin) != 0)
                || _stream == SpdyFrames.GoAway;
        }

        var length = buffer.IsEmpty ? 0 : await ReceiveAsync(buffer[..Math.Min(buffer.Length, _left)], cancellationToken);
        _left -= length;
        return length;
    }

    // Reads a SPDY frame that is not data of the current connection. Only that connection's reset or error message
    // matters: the other frames are protocol replies, or belong to earlier connections.
    async Task ReadOtherFrameAsync(CancellationToken cancellationToken)
    {
        var content = new byte[Math.Min(_left, MaxErrorBytes)];
        await ReadExactlyAsync(content, cancellationToken);
        _left -= content.Length;
        var isReset = _stream == SpdyFrames.Reset && BinaryPrimitives.ReadInt32BigEndian(content) == _dataStream;
        if (isReset || _stream == _dataStream - 2)
        {
            _isClosed = true;
            throw new IOException(isReset ? "the container runtime ended the connection" : Encoding.UTF8.GetString(content));
        }
    }

    async Task ReadExactlyAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        while (!buffer.IsEmpty)
        {
            buffer = buffer[await ReceiveAsync(buffer, cancellationToken)..];
        }
    }

    async ValueTask<int> ReceiveAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            while (await socket.ReceiveAsync(buffer, cancellationToken) is { MessageType: not WebSocketMessageType.Close } part)
            {
                if (part.Count > 0)
                {
                    return part.Count;
                }
            }

            throw new IOException("the API server closed the connection");
        }
        catch (Exception error) when (IsDisconnect(error, cancellationToken))
        {
            throw new IOException(error.Message, error);
        }
    }

    async ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        var frame = ArrayPool<byte>.Shared.Rent(SpdyFrames.HeaderLength + data.Length);
        try
        {
            SpdyFrames.WriteHeader(frame, _dataStream, flags: 0, data.Length);
            data.CopyTo(frame.AsMemory(SpdyFrames.HeaderLength));
            await SendAsync(frame.AsMemory(0, SpdyFrames.HeaderLength + data.Length), cancellationToken);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(frame);
        }
    }

    async ValueTask SendAsync(ReadOnlyMemory<byte> frames, CancellationToken cancellationToken)
    {
        try
        {
            await socket.SendAsync(frames, WebSocketMessageType.Binary, endOfMessage: true, cancellationToken);
        }
        catch (Exception error) when (IsDisconnect(error, cancellationToken))
        {
            throw new IOException(error.Message, error);
        }
    }

    // Ends the connection, and returns whether its port-forward tunnel can carry another. It cannot if the pod's side
    // closed first: the container runtime may be stuck on unread bytes.
    async Task<bool> TryFreeAsync()
    {
        if (_isClosed)
        {
            return false;
        }

        using var deadline = new CancellationTokenSource(CloseTimeout);
        try
        {
            await SendAsync((byte[])[.. SpdyFrames.Close(_dataStream), .. SpdyFrames.Close(_dataStream - 2)], deadline.Token);
            return true;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            return false;
        }
    }

    sealed class Connection(Tunnel tunnel, Action<Tunnel> onFree) : DuplexStream
    {
        bool _isDisposed;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) => tunnel.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => tunnel.WriteAsync(buffer, cancellationToken);

        public override async ValueTask DisposeAsync()
        {
            if (!_isDisposed && await tunnel.TryFreeAsync())
            {
                _isDisposed = true;
                onFree(tunnel);
            }

            await base.DisposeAsync();
        }

        protected override void Dispose(bool disposing)
        {
            if (!_isDisposed)
            {
                _isDisposed = true;
                tunnel.Dispose();
            }

            base.Dispose(disposing);
        }
    }
}
