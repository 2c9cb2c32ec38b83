using System.Buffers.Text;

namespace Slotwise.Data.Servers;

/// <summary>Streams RESP without buffering complete commands or replies. Calls block; cancellation closes it.</summary>
sealed class BulkConnection : IDisposable
{
    readonly Stream _stream;
    readonly ChunkWriter _output;
    readonly CancellationTokenRegistration _closing;
    readonly RespInput _input;

    public BulkConnection(Server server, int batchSize, CancellationToken token)
    {
        Server = server;
        _stream = server.TakeStream();
        _input = new RespInput(Receive, bufferSize: 4 << 10);
        _output = new ChunkWriter(batchSize, Send);
        _closing = token.Register(Abort);
    }

    public Server Server { get; }

    public void BeginCommand(int arguments) => WriteLength(RespType.Array, arguments);

    public void BeginArgument(long length) => WriteLength(RespType.BulkString, length);

    public void Write(ReadOnlySpan<byte> bytes) => _output.Write(bytes);

    public void EndArgument() => Write("\r\n"u8);

    public void WriteArgument(ReadOnlySpan<byte> argument)
    {
        BeginArgument(argument.Length);
        Write(argument);
        EndArgument();
    }

    public void WriteArgument(long number)
    {
        Span<byte> digits = stackalloc byte[20];
        Utf8Formatter.TryFormat(number, digits, out var length);
        WriteArgument(digits[..length]);
    }

    public void WriteCommand(params ReadOnlySpan<RedisArgument> arguments)
    {
        BeginCommand(arguments.Length);
        foreach (var argument in arguments)
        {
            WriteArgument(argument.Bytes.Span);
        }
    }

    public void Flush() => _output.EndChunk();

    /// <summary>Reads the first line of the next value, which is valid until the next read.</summary>
    public RespLine ReadReply() => _input.ReadLine();

    /// <summary>Reads a one-line reply, and returns its number, or null if it has none.</summary>
    public long? ReadNumber(string what)
    {
        var reply = ReadReply();
        return reply.Type == RespType.Error
            ? throw Server.Refusal(what, Encoding.UTF8.GetString(reply.Text))
            : reply.Number;
    }

    /// <summary>Reads a bulk string after its header. Skips what does not fit the target, and the CR LF.</summary>
    public void ReadBlob(long length, Span<byte> target) => _input.ReadBlob(length, target);

    public int Read(Span<byte> buffer) => _input.Read(buffer);

    /// <summary>Reads the given number of bytes, in chunks that reuse the buffer.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> ReadExactly(long length, byte[] buffer)
    {
        for (int count; length > 0; length -= count)
        {
            count = Read(buffer.AsSpan(0, (int)Math.Min(length, buffer.Length)));
            yield return buffer.AsMemory(0, count);
        }
    }

    /// <summary>Closes the connection, which interrupts a call that is blocked on another thread.</summary>
    public void Abort() => _stream.Dispose();

    public void Dispose()
    {
        _closing.Dispose();
        Abort();
    }

    void WriteLength(RespType type, long length)
    {
        Span<byte> line = stackalloc byte[24];
        Utf8Formatter.TryFormat(length, line[1..], out var digits);
        line[0] = (byte)type;
        line[digits + 1] = (byte)'\r';
        line[digits + 2] = (byte)'\n';
        Write(line[..(digits + 3)]);
    }

    void Send(ArraySegment<byte> batch)
    {
        try
        {
            _stream.Write(batch);
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            throw Server.ConnectionError(Server.Address, error);
        }
    }

    int Receive(Span<byte> buffer)
    {
        try
        {
            return _stream.Read(buffer) is > 0 and var count ? count : throw new IOException("the connection ended");
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            throw Server.ConnectionError(Server.Address, error);
        }
    }
}
