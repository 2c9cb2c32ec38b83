using System.Collections.Concurrent;
using Slotwise.Data.History.Format;

namespace Slotwise.Data.History.Archiving;

/// <summary>
/// Buffers compressed, encrypted segments in temporary files until they are uploaded, so that adding data never waits
/// for the store.
/// </summary>
sealed class SegmentSpool(ArchiveContext context, string run, SegmentId last) : IDisposable
{
    /// <summary>The limit on queued segments, each of which is an open file. It covers four hours.</summary>
    const int MaxSegments = 2880;

    /// <summary>The number of blocks that can be compressed in parallel. Each needs a few megabytes.</summary>
    const int Compressors = 3;

    readonly ConcurrentQueue<SpooledSegment> _closed = [];
    readonly AutoResetEvent _signal = new(initialState: false);
    readonly BlockingCollection<MemoryStream> _buffers =
        [.. Enumerable.Range(0, Compressors).Select(_ => new MemoryStream())];
    readonly Lock _lock = new();
    FileStream? _open;
    long _openBytes;
    long _bytes;
    volatile bool _isComplete;

    /// <summary>The first disk error. After it a block is missing, so no further segment is closed.</summary>
    string? _diskError;

    /// <summary>The segment that was closed last.</summary>
    public SegmentId Last { get; private set; } = last;

    public long Bytes => Interlocked.Read(ref _bytes);

    public int Waiting => _closed.Count;

    /// <summary>Returns why the archiver's disk buffer can take no more stream data, or null while it can.</summary>
    public string? FindObstacle() =>
        _diskError is not null ? $"the archiver could not write to its disk ({_diskError})"
        : Bytes > context.Limits.SpoolBytes || Waiting >= MaxSegments
            ? "the store was away or too slow, and the archiver's spool was full"
        : null;

    public void AddBlock(string stream, long from, MemoryStream plain)
    {
        var block = _buffers.Take();
        try
        {
            SegmentFile.EncodeBlock(stream, from, plain, context.Key, block);
            lock (_lock)
            {
                Append(block.Written());
            }
        }
        finally
        {
            _buffers.Add(block);
        }
    }

    public void Close(SegmentMetadata metadata, long second)
    {
        lock (_lock)
        {
            var blocks = _openBytes;
            Append(SegmentFile.EncodeHeader(metadata, blocks));
            if (_diskError is not null)
            {
                return;
            }

            var id = new SegmentId(Math.Max(second, Last.Stamp + 1), run);
            _closed.Enqueue(new SpooledSegment(id, Last, _open!, blocks, _openBytes));
            Last = id;
            _open = null;
            _openBytes = 0;
            _signal.Set();
        }
    }

    /// <summary>Signals that no more segments will be closed.</summary>
    public void Complete()
    {
        _isComplete = true;
        _signal.Set();
    }

    /// <summary>Waits for the oldest closed segment. Returns null after the last one, or if cancelled.</summary>
    public SpooledSegment? AwaitOldest(CancellationToken token)
    {
        while (!_isComplete && _closed.IsEmpty)
        {
            _signal.WaitOne();
        }

        return !token.IsCancellationRequested && _closed.TryPeek(out var oldest) ? oldest : null;
    }

    public void RemoveOldest()
    {
        if (_closed.TryDequeue(out var oldest))
        {
            oldest.File.Dispose();
            Interlocked.Add(ref _bytes, -oldest.Size);
        }
    }

    public void Dispose()
    {
        while (!_closed.IsEmpty)
        {
            RemoveOldest();
        }

        _open?.Dispose();
        _bytes = 0;
        _signal.Dispose();
        _buffers.Dispose();
    }

    void Append(ReadOnlySpan<byte> bytes)
    {
        try
        {
            _open ??= ScratchFile.Create();
            RandomAccess.Write(_open.SafeFileHandle, bytes, _openBytes);
            _openBytes += bytes.Length;
            Interlocked.Add(ref _bytes, bytes.Length);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _diskError ??= error.Message;
        }
    }
}

/// <param name="File">The temporary file. The header follows the blocks there, because it is known last.</param>
sealed record SpooledSegment(SegmentId Id, SegmentId Previous, FileStream File, long BytesOfBlocks, long Size)
{
    /// <summary>Opens the segment in the order in which it is uploaded: the header, then the blocks.</summary>
    public Stream Open()
    {
        var done = 0L;
        return new SourceStream(buffer =>
        {
            var wanted = buffer[..(int)Math.Min(buffer.Length, Size - done)];
            var count = RandomAccess.Read(File.SafeFileHandle, wanted, (BytesOfBlocks + done) % Size);
            done += count;
            return count;
        });
    }
}
