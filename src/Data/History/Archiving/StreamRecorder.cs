using Slotwise.Data.History.Format;

namespace Slotwise.Data.History.Archiving;

/// <summary>Cuts one stream into blocks, and finds its flushes and the ends of its commands.</summary>
sealed class StreamRecorder(string stream, ChainLedger chains, SegmentSpool spool, Action onFlush) : IDisposable
{
    const int BufferSize = 64 << 10;

    readonly MemoryStream _block = new();
    readonly Lock _lock = new();

    public string Stream => stream;

    /// <summary>The offset up to which bytes have arrived, also within a command.</summary>
    public long Received { get; private set; }

    /// <summary>Ends only by a <see cref="TransferException"/>.</summary>
    /// <param name="start">An offset between two commands.</param>
    public void Record(Func<Span<byte>, int> receive, long start)
    {
        lock (_lock)
        {
            EndBlock();
            Received = start;
        }

        var whole = start;
        var input = new RespInput(Receive, BufferSize);
        while (true)
        {
            if (ReadsFlush(input))
            {
                onFlush();
            }

            whole = start + input.Position;
        }

        int Receive(Span<byte> buffer)
        {
            var count = chains.TryExtend(stream, start, whole)
                ? receive(buffer)
                : throw new TransferException(Failure.Interrupted, $"the stream {stream} is archived no more");
            Add(buffer[..count]);
            return count;
        }
    }

    public void EndBlock()
    {
        lock (_lock)
        {
            if (_block.Length > 0)
            {
                spool.AddBlock(stream, Received - _block.Length, _block);
                _block.SetLength(0);
            }
        }
    }

    public void Dispose() => _block.Dispose();

    /// <summary>Reads one command.</summary>
    static bool ReadsFlush(RespInput input)
    {
        var words = ReadCount(input, RespType.Array);
        var length = ReadCount(input, RespType.BulkString);
        Span<byte> name = stackalloc byte["FLUSHALL".Length];
        name = name[..(length <= name.Length ? (int)length : 0)];
        input.ReadBlob(length, name);
        for (; words > 1; words--)
        {
            input.ReadBlob(ReadCount(input, RespType.BulkString), target: []);
        }

        return Ascii.EqualsIgnoreCase(name, "FLUSHALL"u8) || Ascii.EqualsIgnoreCase(name, "FLUSHDB"u8);
    }

    static long ReadCount(RespInput input, RespType type) =>
        input.ReadLine() is { Count: >= 0 } line && line.Type == type
            ? line.Count
            : throw new TransferException(Failure.UnknownFormat, "a replication stream has bytes that are no command");

    void Add(ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
        {
            if (_block.Length + bytes.Length > SegmentFile.LargestBlock)
            {
                EndBlock();
            }

            _block.Write(bytes);
            Received += bytes.Length;
        }
    }
}
