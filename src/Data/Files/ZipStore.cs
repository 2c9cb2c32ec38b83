using System.IO.Compression;
using System.IO.Hashing;
using Slotwise.Data.Stores;
using static Slotwise.Data.Files.ArchiveIndex;

namespace Slotwise.Data.Files;

/// <summary>The files of a zip archive. Its directory is at its end, so it is read from a temporary copy.</summary>
sealed class ZipStore : ReadOnlyStore
{
    readonly ZipArchive _archive;
    readonly ArchiveIndex _index;
    readonly Lock _lock = new();

    /// <param name="copy">The temporary copy. It is disposed with this object, or if the archive is rejected.</param>
    public ZipStore(string name, FileStream copy)
        : base(name)
    {
        _index = new ArchiveIndex(name);
        try
        {
            _archive = Call(() => new ZipArchive(copy));
            foreach (var entry in Call(() => _archive.Entries))
            {
                _index.Add(entry.FullName, KindOf(entry), entry.Length, entry.LastWriteTime);
            }
        }
        catch (TransferException)
        {
            copy.Dispose();
            throw;
        }
    }

    public override IEnumerable<ListedFile> Files => _index.Files;

    public override Stream Read(StoredFile file, CancellationToken token) =>
        new ChunkReader(ReadChunks(_archive.Entries[_index.NumberOf(file.Name)]));

    public override void Dispose() => _archive.Dispose();

    static EntryKind KindOf(ZipArchiveEntry entry)
    {
        const int UnixLink = 0xa;
        return entry switch
        {
            { IsEncrypted: true } =>
                throw new TransferException(Failure.BadFile, "the archive has a password: unpack it first"),
            _ when entry.ExternalAttributes >>> 28 == UnixLink => EntryKind.Link,
            { FullName: [.., '/' or '\\'] } => EntryKind.Other,
            _ => EntryKind.File,
        };
    }

    /// <summary>
    /// Reads an entry and verifies its size and CRC, as an AOF has no checksum. ZipArchive compares the CRC too, but
    /// only once it has read the stated size.
    /// </summary>
    IEnumerable<ReadOnlyMemory<byte>> ReadChunks(ZipArchiveEntry entry)
    {
        using var plain = Call(entry.Open);
        var chunk = new byte[64 << 10];
        var checksum = new Crc32();
        var left = entry.Length;
        for (int count; left >= 0 && (count = Call(() => plain.Read(chunk))) > 0; left -= count)
        {
            checksum.Append(chunk.AsSpan(0, count));
            yield return chunk.AsMemory(0, count);
        }

        if (left != 0 || checksum.GetCurrentHashAsUInt32() != entry.Crc32)
        {
            throw TransferException.Damaged("has another size or checksum than its archive states");
        }
    }

    T Call<T>(Func<T> call)
    {
        try
        {
            lock (_lock)
            {
                return call();
            }
        }
        catch (Exception error) when (error is InvalidDataException or IOException)
        {
            throw TransferException.Damaged($"cannot be unpacked ({error.Message})", error);
        }
    }
}
