using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Gateway;

/// <summary>A client's decrypted stream. It replays the first bytes, which were already read.</summary>
/// <param name="first">The first bytes.</param>
/// <param name="network">The connection.</param>
/// <param name="encrypted">The TLS stream over it; null for a plaintext client.</param>
/// <param name="waitFor">Awaits a write that did not complete synchronously.</param>
sealed class ClientStream(
    ReadOnlyMemory<byte> first, NetworkStream network, SslStream? encrypted, Func<ValueTask, ValueTask> waitFor)
    : DuplexStream
{
    static readonly TimeSpan Linger = TimeSpan.FromSeconds(5);

    /// <summary>A shared buffer for discarded input.</summary>
    static readonly byte[] Sink = new byte[16 << 10];

    readonly Stream _rest = encrypted ?? (Stream)network;
    ReadOnlyMemory<byte> _first = first;

    /// <summary>Closes gracefully. Unread input would cause a TCP reset, which could drop the last reply.</summary>
    public async Task CloseAsync(string lastLine, CancellationToken cancellationToken)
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
