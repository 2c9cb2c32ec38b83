using System.Formats.Tar;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Stores;
using static Slotwise.Data.Files.ArchiveIndex;

namespace Slotwise.Data.Files;

/// <summary>
/// Streams the files of a tar archive. A read resumes where an earlier one stopped, so reading all files in order reads
/// the archive once per thread.
/// </summary>
sealed class TarStore : ReadOnlyStore
{
    /// <summary>How many bytes of each file are cached: enough for an AOF manifest or an RDB header.</summary>
    const int HeadLength = 1024;

    readonly RdbFile _archive;
    readonly ArchiveIndex _index;
    readonly CancellationToken _token;
    readonly List<byte[]> _heads = [];
    readonly List<TarCursor> _idle = [];

    /// <summary>Indexes the archive by reading it to the end.</summary>
    public TarStore(RdbFile archive, TransferProgress progress, CancellationToken token)
        : base(archive.Stored.Name)
    {
        _archive = archive;
        _index = new ArchiveIndex(Location);
        _token = token;
        using var cursor = new TarCursor(archive, progress, token);
        try
        {
            var head = new byte[HeadLength];
            while (cursor.Next() is { } entry)
            {
                _index.Add(entry.Name, KindOf(entry.EntryType), entry.Length, entry.ModificationTime);
                _heads.Add(head[..cursor.Read(head)]);
            }

            cursor.AssertNothingFollows();
        }
        catch (TransferException error) when (error.Reason == Failure.BadFile)
        {
            throw error.WithLocation(Location);
        }
    }

    public override IEnumerable<ListedFile> Files => _index.Files;

    public override Stream Read(StoredFile file, CancellationToken token) => new ChunkReader(ReadChunks(file));

    public override void Dispose() => _idle.ForEach(cursor => cursor.Dispose());

    static EntryKind KindOf(TarEntryType type) => type switch
    {
        TarEntryType.RegularFile or TarEntryType.V7RegularFile or TarEntryType.ContiguousFile => EntryKind.File,
        TarEntryType.SymbolicLink or TarEntryType.HardLink => EntryKind.Link,
        _ => EntryKind.Other,
    };

    IEnumerable<ReadOnlyMemory<byte>> ReadChunks(StoredFile file)
    {
        var number = _index.NumberOf(file.Name);
        var head = _heads[number];
        yield return head;
        if (head.Length == file.Size)
        {
            yield break;
        }

        var cursor = TakeCursor(before: number);
        try
        {
            TarEntry? entry = null;
            while (cursor.Number < number)
            {
                entry = cursor.Next();
            }

            var chunk = new byte[64 << 10];
            var start = chunk.AsSpan(0, cursor.Read(chunk.AsSpan(0, head.Length)));
            if (entry?.Length != file.Size || !start.SequenceEqual(head))
            {
                throw TransferException.Damaged("has changed since it was checked");
            }

            for (int count; (count = cursor.Read(chunk)) > 0;)
            {
                yield return chunk.AsMemory(0, count);
            }

            Keep(cursor);
            cursor = null;
        }
        finally
        {
            cursor?.Dispose();
        }
    }

    /// <summary>
    /// Returns a tar reader positioned before the given entry, reusing an idle one if possible. One idle reader that is
    /// further ahead stays open, as an AOF base may come after its incremental parts.
    /// </summary>
    TarCursor TakeCursor(int before)
    {
        lock (_idle)
        {
            if (_idle.Where(one => one.Number < before).MaxBy(one => one.Number) is { } nearest)
            {
                _idle.Remove(nearest);
                return nearest;
            }

            if (_idle is [var oldest, _, ..])
            {
                _idle.Remove(oldest);
                oldest.Dispose();
            }
        }

        return new TarCursor(_archive, progress: null, _token);
    }

    void Keep(TarCursor cursor)
    {
        lock (_idle)
        {
            _idle.Add(cursor);
        }
    }
}
