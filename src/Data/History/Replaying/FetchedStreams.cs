using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Replaying;

/// <summary>Downloads the stream blocks of a group of shards to a temporary file, reading each segment once.</summary>
sealed class FetchedStreams(IReadOnlyList<ShardRecipe> shards, EncryptionKey? key, ScratchSpace scratch) : IDisposable
{
    readonly FileStream _file = ScratchFile.Create();
    readonly ILookup<string, Stretch> _wanted = shards.SelectMany(ListStretches).ToLookup(stretch => stretch.Stream);
    readonly Dictionary<string, List<KeptBlock>> _blocks = [];
    readonly Lock _lock = new();
    long _maxLength;

    public long Length { get; private set; }

    public void Fetch(IStore store, List<StoredFile> segments, TransferProgress progress, CancellationToken token)
    {
        _maxLength = Math.Min(shards.Sum(shard => shard.MeasureStream()), segments.Sum(segment => segment.Size));
        progress.Begin("reading the history", segments.Sum(segment => segment.Size));
        Workers.RunAsync(segments, HistoryFiles.MaxReaders, FetchOne, token).Await();

        bool FetchOne(StoredFile segment, CancellationToken stop)
        {
            foreach (var block in SegmentFile.ReadBlocks(store, segment, stop).Where(IsWanted))
            {
                stop.ThrowIfCancellationRequested();
                Keep(block);
            }

            progress.AddBytes(segment.Size);
            return true;
        }
    }

    /// <summary>Reads a shard's replication stream between two offsets.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Read(ShardRecipe shard, long start, long stop, CancellationToken token)
    {
        var compressed = new byte[2 * SegmentFile.MaxBlockSize];
        var plain = new byte[SegmentFile.MaxBlockSize];
        foreach (var (stream, from, until) in ListStretches(shard))
        {
            var at = Math.Max(from, start);
            var to = Math.Min(until, stop);
            foreach (var block in _blocks.GetValueOrDefault(stream, []).OrderBy(block => block.From))
            {
                token.ThrowIfCancellationRequested();
                var end = Math.Min(to, block.From + block.Length);
                if (block.From <= at && at < end)
                {
                    Decompress(block, compressed, plain);
                    yield return plain.AsMemory((int)(at - block.From), (int)(end - at));
                    at = end;
                }
            }

            if (at < to)
            {
                throw HistoryDocument.Broken($"the segment with offset {at} of the stream {stream}", "is missing");
            }
        }
    }

    public void Dispose()
    {
        _file.Dispose();
        scratch.Release(Length);
    }

    static IEnumerable<Stretch> ListStretches(ShardRecipe shard)
    {
        var at = shard.Base.Offset;
        foreach (var leg in shard.Legs.Append(new StreamLeg(shard.Cut.Stream, shard.Cut.Offset)))
        {
            var end = Math.Min(leg.Until, shard.Cut.Offset);
            if (end > at)
            {
                yield return new Stretch(leg.Stream, at, end);
                at = end;
            }
        }
    }

    bool IsWanted(StreamBlock block) =>
        _wanted[block.Stream].Any(stretch => block.From < stretch.To && block.From + block.Length > stretch.From);

    void Keep(StreamBlock block)
    {
        lock (_lock)
        {
            scratch.Reserve(block.Compressed.Length, _maxLength - Length);
            RandomAccess.Write(_file.SafeFileHandle, block.Compressed.Span, Length);
            _blocks.TryAdd(block.Stream, []);
            _blocks[block.Stream].Add(new KeptBlock(block.From, Length, block.Length, block.Compressed.Length));
            Length += block.Compressed.Length;
        }
    }

    void Decompress(KeptBlock block, byte[] compressed, byte[] plain)
    {
        var size = RandomAccess.Read(_file.SafeFileHandle, compressed.AsSpan(0, block.Size), block.Position);
        using var decompressed = FileCodec.Decode(new MemoryStream(compressed, 0, size), key);
        if (decompressed.ReadAtLeast(plain, plain.Length, throwOnEndOfStream: false) != block.Length)
        {
            throw HistoryDocument.Broken($"the segment with offset {block.From}", "is damaged");
        }
    }

    sealed record Stretch(string Stream, long From, long To);

    readonly record struct KeptBlock(long From, long Position, int Length, int Size);
}
