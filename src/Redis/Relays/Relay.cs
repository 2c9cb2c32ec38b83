using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;

namespace Slotwise.Redis.Relays;

/// <summary>
/// Proxies one client connection to one server. It changes only the addresses in redirections and in the replies to
/// CLUSTER SLOTS, SHARDS, NODES and REPLICAS. Only these replies are buffered completely.
/// </summary>
public sealed class Relay(Stream client, Stream server, IAddressBook addresses)
{
    const int BufferSize = 64 << 10;

    // Twice the size of a CLUSTER SLOTS reply with one range per slot and six servers per range.
    const int MaxTopologyBytes = 32 << 20;

    // How long to wait for an unresponsive server after the client has finished sending.
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(10);

    // A blocking pop must not outlive its client, or the popped element is lost.
    static readonly TimeSpan BlockedTimeout = TimeSpan.FromMilliseconds(100);

    // Guards the reply tracker, the scanners and the fields below.
    readonly Lock _lock = new();
    readonly ReplyTracker _tracker = new();
    readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    TaskCompletionSource? _hasCapacity;
    bool _isDraining;
    bool _clientHasClosed;
    bool _isInRequest;
    bool _isInReply;
    bool _isForwardingReplies;
    long _serverReads;

    // Collects a reply such as CLUSTER SLOTS until its addresses can be rewritten. Only the task that forwards replies
    // uses it, so it needs no lock.
    ArrayBufferWriter<byte>? _topology;

    /// <summary>Whether the server has executed a request. If it requires a password, this implies a login.</summary>
    public bool HasExecutedRequest => _tracker.HasExecutedRequest;

    /// <summary>
    /// Runs until either side closes or fails, which does not throw. The caller disposes both streams.
    /// </summary>
    /// <param name="drain">Stops the relay once no reply, partial request, MULTI or WATCH is pending.</param>
    /// <param name="cancellationToken">Aborts the relay with an exception.</param>
    public async Task RunAsync(CancellationToken drain, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var draining = drain.Register(() => SetFlag(ref _isDraining, true));
        var directions = Task.WhenAll(
            RunToEndAsync(ForwardRepliesAsync, stop.Token), RunToEndAsync(ForwardRequestsAsync, stop.Token));
        await _stopped.Task;
        await stop.CancelAsync();
        await directions;
        cancellationToken.ThrowIfCancellationRequested();
    }

    static bool IsEndOfConnection(Exception exception) => exception is IOException or SocketException or ObjectDisposedException;

    // A zero-byte read waits for data, so an idle connection holds no buffer.
    static ValueTask<int> WaitForBytesAsync(Stream stream, CancellationToken stop) => stream.ReadAsync(Memory<byte>.Empty, stop);

    async Task RunToEndAsync(Func<CancellationToken, Task> direction, CancellationToken stop)
    {
        try
        {
            await direction(stop);
        }
        catch (Exception exception) when (IsEndOfConnection(exception) || (exception is OperationCanceledException && stop.IsCancellationRequested))
        {
        }
        finally
        {
            _stopped.TrySetResult();
        }
    }

    async Task ForwardRequestsAsync(CancellationToken stop)
    {
        var scanner = new RequestScanner(_tracker);
        for (var length = 0; ;)
        {
            if (length < BufferSize)
            {
                await WaitForBytesAsync(client, stop);
            }

            var buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
            try
            {
                length = await client.ReadAsync(buffer.AsMemory(0, BufferSize), stop);
                if (length == 0 || !TryScan(scanner, buffer.AsSpan(0, length)) || !await TrySendAsync(buffer.AsMemory(0, length), stop))
                {
                    break;
                }
            }
            finally
            {
                // Requests can contain passwords.
                buffer.AsSpan(0, length).Clear();
                ArrayPool<byte>.Shared.Return(buffer);
            }

            SetFlag(ref _isInRequest, !scanner.IsBetweenRequests);
            if (_hasCapacity is { } hasCapacity)
            {
                await hasCapacity.Task.WaitAsync(stop);
            }
        }

        await WaitForLastRepliesAsync(stop);
    }

    // Records the client's requests before they are forwarded. Returns false if a graceful shutdown has stopped the
    // relay; they are then not forwarded.
    bool TryScan(RequestScanner scanner, ReadOnlySpan<byte> requests)
    {
        lock (_lock)
        {
            if (_stopped.Task.IsCompleted)
            {
                return false;
            }

            scanner.Scan(requests);
            _isInRequest = true;
            _hasCapacity = _tracker.IsFull ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;
            return true;
        }
    }

    // A server may reply with an error and close the connection. That reply must still reach the client.
    async ValueTask<bool> TrySendAsync(ReadOnlyMemory<byte> requests, CancellationToken stop)
    {
        try
        {
            await server.WriteAsync(requests, stop);
            await server.FlushAsync(stop);
            return true;
        }
        catch (Exception exception) when (IsEndOfConnection(exception))
        {
            return false;
        }
    }

    // The client may have only half-closed its connection. The half-close is forwarded only when necessary, because the
    // server would drop its unsent replies.
    async Task WaitForLastRepliesAsync(CancellationToken stop)
    {
        bool mayBlock, hasLostTrack;
        lock (_lock)
        {
            // The client closed in the middle of a request. The server may still answer it with an error, so wait.
            if (_isInRequest)
            {
                _tracker.Send(RequestKind.Uncountable, 0);
            }

            mayBlock = _tracker.HasPendingBlockingReply;
            hasLostTrack = _tracker.HasLostTrack;
            SetFlag(ref _clientHasClosed, true);
        }

        var isHalfClosed = (mayBlock || hasLostTrack) && await TryHalfCloseAsync();
        for (var seen = -1L; ;)
        {
            lock (_lock)
            {
                if (seen == _serverReads && !_isForwardingReplies)
                {
                    return;
                }

                seen = _serverReads;
            }

            await Task.Delay(mayBlock && !isHalfClosed ? BlockedTimeout : ReplyTimeout, stop);
        }
    }

    async Task<bool> TryHalfCloseAsync()
    {
        try
        {
            (server as NetworkStream)?.Socket.Shutdown(SocketShutdown.Send);
            await ((server as SslStream)?.ShutdownAsync() ?? Task.CompletedTask);
            return server is NetworkStream or SslStream;
        }
        catch (Exception exception) when (IsEndOfConnection(exception))
        {
            return true;
        }
    }

    async Task ForwardRepliesAsync(CancellationToken stop)
    {
        var scanner = new ReplyScanner(_tracker);
        byte[] unscanned = [];
        for (var length = 0; ;)
        {
            if (length < BufferSize)
            {
                await WaitForBytesAsync(server, stop);
            }

            var buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
            try
            {
                unscanned.CopyTo(buffer, 0);
                length = unscanned.Length + await server.ReadAsync(buffer.AsMemory(unscanned.Length..BufferSize), stop);
                if (length == unscanned.Length || !TryBeginForwarding())
                {
                    return;
                }

                var consumed = await ForwardAsync(scanner, buffer.AsMemory(0, length), stop);
                unscanned = consumed == length ? [] : buffer[consumed..length];
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }

            lock (_lock)
            {
                _isInReply = unscanned.Length > 0 || !scanner.IsBetweenReplies;
                SetFlag(ref _isForwardingReplies, false);
            }
        }
    }

    bool TryBeginForwarding()
    {
        lock (_lock)
        {
            _serverReads++;
            _isForwardingReplies = true;
            return !_stopped.Task.IsCompleted;
        }
    }

    // Forwards the data of one read in one write. Returns the number of bytes consumed.
    async ValueTask<int> ForwardAsync(ReplyScanner scanner, ReadOnlyMemory<byte> replies, CancellationToken stop)
    {
        ArrayBufferWriter<byte>? changed = null;
        var used = 0;
        while (Scan(scanner, replies.Span[used..]) is { Length: > 0 } segment)
        {
            var bytes = replies.Slice(used, segment.Length);
            used += segment.Length;
            if (segment.IsRedirection || segment.Topology != RequestKind.Ordinary)
            {
                if (changed is null)
                {
                    changed = new ArrayBufferWriter<byte>(replies.Length);
                    changed.Write(replies.Span[..(used - segment.Length)]);
                }

                await (segment.IsRedirection
                    ? WriteRedirectionAsync(changed, bytes, stop)
                    : WriteTopologyAsync(changed, bytes, segment, stop));
            }
            else
            {
                changed?.Write(bytes.Span);
            }
        }

        if (_topology?.WrittenCount > MaxTopologyBytes && scanner.TryEndTopology())
        {
            changed!.Write(_topology.WrittenSpan);
            _topology = null;
        }

        if ((changed?.WrittenMemory ?? replies[..used]) is { IsEmpty: false } output)
        {
            await client.WriteAsync(output, stop);
            await client.FlushAsync(stop);
        }

        return used;
    }

    ReplySegment Scan(ReplyScanner scanner, ReadOnlySpan<byte> replies)
    {
        lock (_lock)
        {
            return scanner.Next(replies);
        }
    }

    async ValueTask WriteRedirectionAsync(ArrayBufferWriter<byte> output, ReadOnlyMemory<byte> line, CancellationToken stop)
    {
        var rewritten = await new AddressRewriter(addresses, stop).RewriteRedirectionAsync(Encoding.UTF8.GetString(line.Span));
        output.Write(rewritten is null ? line.Span : Encoding.UTF8.GetBytes(rewritten));
    }

    async ValueTask WriteTopologyAsync(
        ArrayBufferWriter<byte> output, ReadOnlyMemory<byte> part, ReplySegment segment, CancellationToken stop)
    {
        var topology = _topology ?? new ArrayBufferWriter<byte>(part.Length);
        topology.Write(part.Span);
        _topology = segment.EndsTopology ? null : topology;
        if (!segment.EndsTopology)
        {
            return;
        }

        if (Parse(topology.WrittenMemory) is { } reply
            && await new AddressRewriter(addresses, stop)
                .RewriteTopologyAsync(segment.Topology, reply) is { } rewritten)
        {
            RespWriter.WriteReply(output, rewritten, _tracker.IsResp3);
        }
        else
        {
            output.Write(topology.WrittenSpan);
        }
    }

    static RespValue? Parse(ReadOnlyMemory<byte> reply)
    {
        try
        {
            var rest = new ReadOnlySequence<byte>(reply);
            return new RespReader().TryRead(ref rest, out var value) && rest.IsEmpty ? value : null;
        }
        catch (RedisProtocolException)
        {
            return null;
        }
    }

    // Sets one of the relay's state flags. Then resumes reading from the client if few enough replies are pending, and
    // stops the relay if none is pending and the client has closed, or a graceful shutdown has begun and no partial
    // request, MULTI or WATCH is open.
    void SetFlag(ref bool flag, bool value)
    {
        lock (_lock)
        {
            flag = value;
            if (!_tracker.IsFull)
            {
                _hasCapacity?.TrySetResult();
            }

            var isAnswered = !_tracker.HasPendingReply && !_isInReply && !_isForwardingReplies;
            if (isAnswered && (_clientHasClosed || (_isDraining && !_isInRequest && !_tracker.IsInTransaction)))
            {
                _stopped.TrySetResult();
            }
        }
    }
}
