namespace Slotwise.Data.Streams;

/// <summary>Splits written data into chunks of a fixed size. Only the last one is shorter, and may be empty.</summary>
sealed class ChunkWriter(int size, Action<ArraySegment<byte>> write) : OneWayStream(FileAccess.Write)
{
    readonly byte[] _chunk = GC.AllocateUninitializedArray<byte>(size);
    int _filled;

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var count = Math.Min(buffer.Length, size - _filled);
            buffer[..count].CopyTo(_chunk.AsSpan(_filled));
            buffer = buffer[count..];
            _filled += count;
            if (_filled == size)
            {
                EndChunk();
            }
        }
    }

    public void EndChunk() => write(new ArraySegment<byte>(_chunk, 0, Interlocked.Exchange(ref _filled, 0)));
}

/// <summary>Reads a sequence of chunks as a stream. A chunk may reuse the memory of the previous one.</summary>
sealed class ChunkReader(IEnumerable<ReadOnlyMemory<byte>> chunks) : OneWayStream(FileAccess.Read)
{
    readonly IEnumerator<ReadOnlyMemory<byte>> _chunks = chunks.GetEnumerator();
    ReadOnlyMemory<byte> _rest;

    public override int Read(Span<byte> buffer)
    {
        while (_rest.IsEmpty && _chunks.MoveNext())
        {
            _rest = _chunks.Current;
        }

        var count = Math.Min(buffer.Length, _rest.Length);
        _rest.Span[..count].CopyTo(buffer);
        _rest = _rest[count..];
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        _chunks.Dispose();
        base.Dispose(disposing);
    }
}
