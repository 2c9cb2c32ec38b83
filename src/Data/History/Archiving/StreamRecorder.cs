using Slotwise.Data.History.Format;

namespace Slotwise.Data.History.Archiving;

/// <summary>Splits one replication stream into blocks, and extends its chain with each complete command.</summary>
sealed class StreamRecorder(string stream, ChainLedger chains, SegmentSpool spool, Action<StreamEvent> onEvent)
    : IDisposable
{
    const int BufferSize = 64 << 10;

    readonly MemoryStream _block = new();
    readonly Lock _lock = new();

    public string Stream => stream;

    public MultiKeyWrites MultiKey { get; } = new();

    /// <summary>The offset up to which bytes have arrived, which may be in the middle of a command.</summary>
    public long Received { get; private set; }

    /// <summary>Records the stream until a <see cref="TransferException"/> is thrown. It never returns.</summary>
    /// <param name="start">An offset between two commands.</param>
    public void Record(Func<Span<byte>, int> receive, long start)
    {
        lock (_lock)
        {
            EndBlock();
            Received = start;
        }

        var commandEnd = start;
        MultiKey.BeginAt(start);
        var scanner = new StreamScanner(new RespInput(Receive, BufferSize), start, MultiKey, onEvent);
        while (true)
        {
            scanner.ReadCommand();
            commandEnd = scanner.Offset;
        }

        int Receive(Span<byte> buffer)
        {
            var count = chains.TryExtend(stream, start, commandEnd)
                ? receive(buffer)
                : throw new TransferException(Failure.Interrupted, $"the stream {stream} is no longer archived");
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

    void Add(ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
        {
            if (_block.Length + bytes.Length > SegmentFile.MaxBlockSize)
            {
                EndBlock();
            }

            _block.Write(bytes);
            Received += bytes.Length;
        }
    }
}
