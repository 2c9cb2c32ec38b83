using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Gateway;

/// <summary>What a client sends and is sent, decrypted. Its first bytes were read already, and are read again.</summary>
/// <param name="first">The first bytes.</param>
/// <param name="network">The connection.</param>
/// <param name="encrypted">TLS over it; null for a plain client.</param>
/// <param name="waitFor">Waits for a write that did not end at once.</param>
sealed class ClientStream(
    ReadOnlyMemory<byte> first, NetworkStream network, SslStream? encrypted, Func<ValueTask, ValueTask> waitFor)
    : DuplexStream
{
    static readonly TimeSpan Linger = TimeSpan.FromSeconds(5);

    /// <summary>Takes what nobody reads.</summary>
    static readonly byte[] Sink = new byte[16 << 10];

    readonly Stream _rest = encrypted ?? (Stream)network;
    ReadOnlyMemory<byte> _first = first;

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

    protected override void Dispose(bool disposing)
    {
        _rest.Dispose();
        base.Dispose(disposing);
    }
}
