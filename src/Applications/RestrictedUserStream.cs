using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace Slotwise.Applications;

/// <summary>
/// A connection for a user who may not send ECHO or CLUSTER NODES. StackExchange.Redis needs a successful probe to
/// connect, and applies CLUSTER SLOTS only after CLUSTER NODES. So this replaces both errors with synthetic replies.
/// </summary>
sealed class RestrictedUserStream(Stream server, RedisEndpoint endpoint, ClusterNodesFromSlots nodes) : Stream
{
    readonly PipeReader _input = PipeReader.Create(server);
    readonly RespReader _reader = new();
    readonly ArrayBufferWriter<byte> _received = new();
    ReadOnlyMemory<byte> _unread;

    /// <summary>The last CLUSTER SLOTS reply, which the library requests right before every CLUSTER NODES.</summary>
    RespValue _slots;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_unread.IsEmpty && await ReceiveAsync(cancellationToken) is { } reply)
        {
            LearnFrom(reply);
            _unread = SyntheticReplyFor(reply) is { } answer ? Encoding.UTF8.GetBytes(answer) : _received.WrittenMemory;
        }

        var count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        server.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => server.FlushAsync(cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => server.Write(buffer, offset, count);

    public override void Flush() => server.Flush();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        server.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>Reads one reply and keeps its raw bytes; null when the server has closed the connection.</summary>
    async ValueTask<RespValue?> ReceiveAsync(CancellationToken cancellationToken)
    {
        _received.ResetWrittenCount();
        while (true)
        {
            var read = await _input.ReadAsync(cancellationToken);
            var rest = read.Buffer;
            var isComplete = _reader.TryRead(ref rest, out var reply);
            var taken = read.Buffer.Slice(0, read.Buffer.Length - rest.Length);
            foreach (var piece in taken)
            {
                _received.Write(piece.Span);
            }

            _input.AdvanceTo(taken.End, isComplete ? taken.End : read.Buffer.End);
            if (isComplete || read.IsCompleted)
            {
                return isComplete ? reply : null;
            }
        }
    }

    void LearnFrom(RespValue reply)
    {
        if (reply is { Kind: RespKind.Array, Items: [] or [{ Items: [{ Kind: RespKind.Integer }, _, _, ..] }, ..] })
        {
            _slots = reply;
        }
        else if (reply.IsError && reply.ErrorText.Split(' ') is ["ASK", _, var address])
        {
            nodes.AddImporter(address);
        }
    }

    string? SyntheticReplyFor(RespValue reply)
    {
        if (IsDenied(reply, "cluster|nodes"))
        {
            var text = nodes.Write(_slots, endpoint);
            return $"${Encoding.UTF8.GetByteCount(text)}\r\n{text}\r\n";
        }

        // The library probes a new connection with TIME. Fake success if it is denied: the server is alive.
        return IsDenied(reply, "time") ? "*2\r\n:0\r\n:0\r\n" : null;
    }

    static bool IsDenied(RespValue reply, string command) =>
        reply is { IsError: true, ErrorCode: "NOPERM" }
        && reply.ErrorText.Contains($"'{command}' command", StringComparison.Ordinal);
}
