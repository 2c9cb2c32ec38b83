using System.Security.Cryptography;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>Writes a run's segments and indexes in an order that always leaves the store consistent.</summary>
sealed class IndexWriter(ArchiveContext context, HistoryIndex first)
{
    const int MaxSinglePut = 8 << 20;

    /// <summary>
    /// Another archiver that has stored nothing for this many seconds counts as exited, and its index files are
    /// deleted. If it is still alive, it writes a new index.
    /// </summary>
    const int ExitedAfter = 600;

    /// <summary>How many indexes are kept. A listing may miss both a new index and one that is being deleted.</summary>
    const int KeptIndexes = 2;

    readonly Queue<string> _stored = [];
    readonly Lock _lock = new();
    byte[] _buffer = [];
    long _number;

    /// <summary>The history's index as a reader would see it: the stored one plus the segments stored since.</summary>
    public HistoryIndex Index { get; private set; } = first;

    /// <summary>
    /// Why the RDB snapshots from before this archiver's start cannot be reused, or null if they can.
    /// </summary>
    public string? WhyNewBases { get; private init; }

    /// <summary>Starts a new archiver run, and writes its first index, which continues the stored history.</summary>
    public static IndexWriter Open(ArchiveContext context, CancellationToken token)
    {
        var others = StoredRun.ReadAll(context.Store, file => file.Owner == context.Owner, token);
        var earlier = StoredRun.Merge(others);
        var whyNewBases = earlier is null ? null
            : !KeyMatches(context.Key, earlier.KeyCheck)
                ? "the encryption key changed, and earlier times need the former one"
            : earlier.Last.Stamp > context.Second + ArchiveRun.MaxClockStepBack ? "the clock went back"
            : null;
        var run = RandomNumberGenerator.GetHexString(8, lowercase: true);
        var now = context.Second;
        var index = new HistoryIndex(context.Namespace, run, now, new SegmentId(now, run), MakeKeyCheck(context.Key));
        if (earlier is not null && whyNewBases is null)
        {
            index = index with { Last = earlier.Last, Chains = earlier.Chains, Parts = earlier.Parts };
        }

        var writer = new IndexWriter(context, index) { WhyNewBases = whyNewBases };
        writer.MergeRuns(others, token);
        return writer;
    }

    public void Store(SpooledSegment segment, CancellationToken token)
    {
        lock (_lock)
        {
            if (segment.Id.Stamp - Index.At is < 0 or >= HistoryIndex.ValidFor)
            {
                Write(Index with { At = segment.Id.Stamp }, token);
            }

            var name = HistoryNames.OfSegment(context.Owner, segment.Id, segment.Previous);
            var file = new StoredFile(name, segment.Size);
            using var content = segment.Open();
            if (file.Size > MaxSinglePut)
            {
                context.Store.Write(file.Name, file.Size, content.CopyTo, token);
            }
            else
            {
                var size = (int)file.Size;
                _buffer = _buffer.Length >= size ? _buffer : new byte[Math.Min(2 * size, MaxSinglePut)];
                content.ReadExactly(_buffer, 0, size);
                context.Store.Put(file.Name, new(_buffer, 0, size), token);
            }

            using var head = segment.Open();
            Index = Index.With(segment.Id, SegmentFile.ReadMetadata(head, file));
        }
    }

    /// <summary>Merges other runs' indexes into a new index, then deletes those of runs that have exited.</summary>
    public void MergeRuns(List<StoredRun> others, CancellationToken token)
    {
        var readable = others.FindAll(other => other.Index is not null);
        lock (_lock)
        {
            var merged = readable.Aggregate(Index, (index, other) => index.Merge(other.Index!));
            Write(merged with { At = Math.Max(Index.At, Index.Last.Stamp) }, token);
        }

        var exited = readable.Where(other => Math.Abs(context.Second - other.Index!.At) > ExitedAfter);
        foreach (var index in exited.SelectMany(other => other.Files))
        {
            if (!TryDelete(index.File.Name, token))
            {
                break;
            }
        }
    }

    public void SetBroken(IEnumerable<RestorableSpan> broken, CancellationToken token)
    {
        lock (_lock)
        {
            // Update memory first, so that the next index lists the unrestorable seconds even if this write fails.
            Index = Index with { Broken = RestorableSpan.Join(broken) };
            Write(Index, token);
        }
    }

    static byte[]? MakeKeyCheck(EncryptionKey? key)
    {
        using var check = new MemoryStream();
        FileCodec.Encode(Stream.Null, check, key);
        return key is null ? null : check.ToArray();
    }

    static bool KeyMatches(EncryptionKey? key, byte[]? check)
    {
        if (check is null)
        {
            return key is null;
        }

        using var plain = FileCodec.Decode(new MemoryStream(check), key);
        return TransferException.Catch(() => plain.CopyTo(Stream.Null)) is null;
    }

    /// <summary>Writes the index under a new name each time, because a failed request may still arrive.</summary>
    void Write(HistoryIndex index, CancellationToken token)
    {
        var orders = context.Orders();
        index = index with { RestoredFrom = orders.RestoredFrom ?? index.RestoredFrom };
        var kept = HistoryRetention.Apply(index, context.Owner, orders);
        var name = HistoryNames.OfIndex(context.Owner, index.Run, ++_number);
        context.Store.Put(name, HistoryDocument.Serialize(kept, HistoryFormatJson.Default.HistoryIndex), token);
        Index = kept;
        _stored.Enqueue(name);
        if (_stored.Count > KeptIndexes)
        {
            TryDelete(_stored.Dequeue(), token);
        }
    }

    /// <summary>Deletes an index. A failure is only reported, so archiving works where deletes are forbidden.</summary>
    bool TryDelete(string name, CancellationToken token) =>
        context.Problems.Try(ArchivePart.Indexes, () => context.Store.Delete(name, token));
}
