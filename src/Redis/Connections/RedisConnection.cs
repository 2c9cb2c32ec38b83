using System.IO.Pipelines;
using System.Net.Sockets;

namespace Slotwise.Redis;

/// <summary>
/// A TCP connection to one Redis server that runs its callers' batches one at a time. A batch that is cancelled while
/// queued has no effect. Once any of it was sent, a failure closes the connection, because late replies could be
/// mistaken for those of the next batch. An idle connection reads nothing and holds no buffer.
/// </summary>
public sealed class RedisConnection : IBulkSession
{
    // Larger than most replies. The buffer is rented only while a reply is being read.
    const int ReadBufferSize = 16 << 10;

    readonly RedisConnectionOptions _options;
    readonly Socket _socket;
    readonly Stream _stream;
    readonly PipeReader _input;
    readonly RespReader _reader;
    readonly SemaphoreSlim _gate = new(1);
    volatile bool _isClosed;

    internal RedisConnection(RedisEndpoint endpoint, RedisConnectionOptions options, Socket socket, Stream stream)
    {
        Endpoint = endpoint;
        _options = options;
        _socket = socket;
        _stream = stream;
        _reader = new RespReader(options.Limits);
        _input = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: ReadBufferSize, leaveOpen: true));
    }

    public RedisEndpoint Endpoint { get; }

    /// <summary>The RESP version: 3, or 2 if the server or its ACL does not allow HELLO.</summary>
    public int Protocol { get; internal set; } = 2;

    /// <summary>Valid only between batches, when a readable socket means that the connection was closed.</summary>
    internal bool IsUsable => !_isClosed && !IsReadable();

    internal bool IsClosed => _isClosed;

    public static async Task<RedisConnection> ConnectAsync(
        RedisEndpoint endpoint,
        RedisCredentials? credentials = null,
        RedisConnectionOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        try
        {
            var connection = await RedisDialer.DialAsync(endpoint, credentials, options ?? RedisConnectionOptions.Default, cancellationToken);
            RedisMetrics.RecordConnect(failure: null);
            return connection;
        }
        catch (RedisConnectionException failure)
        {
            RedisMetrics.RecordConnect(failure);
            throw;
        }
    }

    public async Task<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        (await ExecuteAsync([command], _options.CommandTimeout, cancellationToken))[0].ThrowIfError();

    public async Task<T> ExecuteAsync<T>(RedisCommand<T> command, CancellationToken cancellationToken = default) =>
        command.Read((await ExecuteAsync([command], _options.CommandTimeout, cancellationToken))[0]);

    public Task<IReadOnlyList<RespValue>> ExecuteAsync(IReadOnlyList<RedisCommand> commands, CancellationToken cancellationToken = default) =>
        ExecuteAsync(commands, _options.CommandTimeout, cancellationToken);

    /// <summary>The timeout includes waiting for earlier batches.</summary>
    public async Task<IReadOnlyList<RespValue>> ExecuteAsync(
        IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(timeout, _options.TimeProvider, cancellationToken);
        return await ExecuteAsync(commands, deadline);
    }

    /// <summary>Returns the raw stream, for data that is too large for a command. No batch can follow.</summary>
    public Stream TakeStream()
    {
        // Discard unsent data on close, so that it cannot arrive minutes later, after newer data.
        _socket.LingerState = new LingerOption(enable: true, seconds: 0);
        _isClosed = true;
        return _stream;
    }

    /// <summary>Closes the connection, which fails a batch in flight.</summary>
    public ValueTask DisposeAsync()
    {
        Close();
        return ValueTask.CompletedTask;
    }

    internal async Task<IReadOnlyList<RespValue>> ExecuteAsync(IReadOnlyList<RedisCommand> commands, Deadline deadline)
    {
        try
        {
            var replies = await ExecuteExclusiveAsync(commands, deadline);
            RedisMetrics.RecordReplies(commands, replies);
            return replies;
        }
        catch (RedisConnectionException failure)
        {
            RedisMetrics.RecordFailure(commands, failure);
            throw;
        }
    }

    async Task<IReadOnlyList<RespValue>> ExecuteExclusiveAsync(IReadOnlyList<RedisCommand> commands, Deadline deadline)
    {
        if (commands.Count == 0)
        {
            return [];
        }

        try
        {
            await _gate.WaitAsync(deadline.Token);
        }
        catch (OperationCanceledException e)
        {
            throw deadline.ToException(e, Endpoint, $"{commands[0].Name} could not be sent", wasSent: false);
        }

        try
        {
            deadline.IsSocketReady = IsReadable;
            return _isClosed
                ? throw new RedisConnectionException(Endpoint, $"the connection was closed before {commands[0].Name} could be sent")
                : await ExchangeAsync(commands, deadline.Token);
        }
        catch (OperationCanceledException e)
        {
            Close();
            throw deadline.ToException(e, Endpoint, $"no answer to {commands[0].Name}", wasSent: true);
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException or RedisProtocolException)
        {
            Close();
            throw new RedisConnectionException(
                Endpoint, $"the connection broke during {commands[0].Name}: {e.Message}", e)
            {
                MayHaveExecuted = true,
            };
        }
        finally
        {
            _gate.Release();
        }
    }

    internal void Close()
    {
        _isClosed = true;
        _stream.Dispose();
        _socket.Dispose();
    }

    /// <summary>Waits for input or the end of the connection, without holding a buffer.</summary>
    internal async Task WaitForInputAsync()
    {
        try
        {
            await _socket.ReceiveAsync(Memory<byte>.Empty, SocketFlags.None);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection is closed.
        }
    }

    /// <summary>Sends a batch and reads its replies. It needs exclusive use, and a close after an exception.</summary>
    internal async Task<IReadOnlyList<RespValue>> ExchangeAsync(IReadOnlyList<RedisCommand> commands, CancellationToken cancellationToken)
    {
        await SendAsync(commands, cancellationToken);
        var replies = new RespValue[commands.Count];
        var count = 0;
        while (count < replies.Length)
        {
            var read = await _input.ReadAsync(cancellationToken);
            var buffer = read.Buffer;
            while (count < replies.Length && _reader.TryRead(ref buffer, out var reply))
            {
                if (reply.Kind != RespKind.Push)
                {
                    replies[count++] = reply;
                }
            }

            _input.AdvanceTo(buffer.Start, buffer.End);
            if (read.IsCompleted && count < replies.Length)
            {
                throw new IOException($"the server closed it after {count} of {replies.Length} replies");
            }
        }

        return replies;
    }

    /// <summary>Sends a batch without waiting for replies. After an exception, close the connection.</summary>
    async Task SendAsync(IReadOnlyList<RedisCommand> commands, CancellationToken cancellationToken)
    {
        var length = 0;
        foreach (var command in commands)
        {
            length = checked(length + RespWriter.MaxLength(command));
        }

        using var output = new SendBuffer(length);
        foreach (var command in commands)
        {
            RespWriter.WriteCommand(output, command);
        }

        await _stream.WriteAsync(output.Written, cancellationToken);
        await _stream.FlushAsync(cancellationToken);
    }

    bool IsReadable() => RedisDialer.IsReady(_socket, SelectMode.SelectRead);
}
