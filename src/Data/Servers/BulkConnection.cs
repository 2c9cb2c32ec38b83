using System.Buffers.Text;

namespace Slotwise.Data.Servers;

/// <summary>Speaks RESP without holding a whole command or reply. Calls block until a cancellation closes it.</summary>
sealed class BulkConnection : IDisposable
{
    readonly Stream _stream;
    readonly ChunkWriter _output;
    readonly CancellationTokenRegistration _closing;
    readonly byte[] _line = new byte[512];
    readonly byte[] _input = new byte[4 << 10];
    int _at;
    int _end;

    public BulkConnection(Server server, int batchSize, CancellationToken token)
    {
        (Server, _stream) = (server, server.TakeStream());
        _output = new ChunkWriter(batchSize, Send);
        _closing = token.Register(Abort);
    }

    public Server Server { get; }

    public void BeginCommand(int arguments) => WriteLength((byte)'*', arguments);

    public void BeginArgument(long length) => WriteLength((byte)'$', length);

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

    /// <summary>The beginning of the next line, valid until the next read.</summary>
    public ReadOnlySpan<byte> ReadLine()
    {
        var length = 0;
        for (byte next; (next = ReadByte()) != '\n';)
        {
            if (next != '\r' && length < _line.Length)
            {
                _line[length++] = next;
            }
        }

        return _line.AsSpan(0, length);
    }

    /// <summary>Reads a reply of one line: its number, or null if it has none.</summary>
    public long? ReadNumber(string what) => ReadLine() switch
    {
        [(byte)'-', .. var error] => throw Server.Refusal(what, Encoding.UTF8.GetString(error)),
        [_, .. var digits] when long.TryParse(digits, out var number) => number,
        _ => null,
    };

    public int Read(Span<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _end - _at);
        _input.AsSpan(_at, count).CopyTo(buffer);
        _at += count;
        return count > 0 ? count : Receive(buffer);
    }

    /// <summary>The next so many bytes, in pieces that share the buffer.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> ReadExactly(long length, byte[] buffer)
    {
        for (int count; length > 0; length -= count)
        {
            count = Read(buffer.AsSpan(0, (int)Math.Min(length, buffer.Length)));
            yield return buffer.AsMemory(0, count);
        }
    }

    /// <summary>Ends a call that blocks on another thread.</summary>
    public void Abort() => _stream.Dispose();

    public void Dispose()
    {
        _closing.Dispose();
        Abort();
    }

    byte ReadByte()
    {
        if (_at == _end)
        {
            (_at, _end) = (0, Receive(_input));
        }

        return _input[_at++];
    }

    void WriteLength(byte kind, long length)
    {
        Span<byte> line = stackalloc byte[24];
        Utf8Formatter.TryFormat(length, line[1..], out var digits);
        (line[0], line[digits + 1], line[digits + 2]) = (kind, (byte)'\r', (byte)'\n');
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
            throw Server.Lost(Server.Address, error);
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
            throw Server.Lost(Server.Address, error);
        }
    }
}
