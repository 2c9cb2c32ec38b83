using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace Slotwise.Gateway;

/// <summary>What a client sends and is sent, decrypted. Its first bytes were read already, and are read again.</summary>
/// <param name="first">The first bytes.</param>
/// <param name="network">The connection.</param>
/// <param name="encrypted">TLS over it; null for a plain client.</param>
/// <param name="waitFor">Waits for a write that did not end at once.</param>
sealed class ClientStream(ReadOnlyMemory<byte> first, NetworkStream network, SslStream? encrypted, Func<ValueTask, ValueTask> waitFor) : Stream
{
    static readonly TimeSpan Linger = TimeSpan.FromSeconds(5);

    /// <summary>Takes what nobody reads.</summary>
    static readonly byte[] Sink = new byte[16 << 10];

    readonly Stream _rest = encrypted ?? (Stream)network;
    ReadOnlyMemory<byte> _first = first;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Ends the connection in order. To close it with unread bytes would reset it, and the client could lose its last reply.</summary>
    public async Task EndAsync(string lastLine, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Linger);
        if (lastLine.Length > 0)
        {
            await WriteAsync(Encoding.ASCII.GetBytes(lastLine), deadline.Token);
        }

        await (encrypted?.ShutdownAsync().WaitAsync(deadline.Token) ?? Task.CompletedTask);
        network.Socket.Shutdown(SocketShutdown.Send);
        while (await network.ReadAsync(Sink, deadline.Token) > 0)
        {
        }
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_first.IsEmpty)
        {
            return _rest.ReadAsync(buffer, cancellationToken);
        }

        var count = Math.Min(buffer.Length, _first.Length);
        _first[..count].CopyTo(buffer);
        _first = count < _first.Length ? _first[count..] : default;
        return ValueTask.FromResult(count);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var write = _rest.WriteAsync(buffer, cancellationToken);
        return write.IsCompleted ? write : waitFor(write);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => _rest.FlushAsync(cancellationToken);

    public override void Flush() => _rest.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _rest.Dispose();
        base.Dispose(disposing);
    }
}
