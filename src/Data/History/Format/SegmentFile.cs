using System.IO.Hashing;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Format;

/// <summary>Reads and writes segments: a metadata header, then a few seconds of all shards' streams.</summary>
static class SegmentFile
{
    /// <summary>The maximum size of a block before compression.</summary>
    public const int MaxBlockSize = 512 << 10;

    const int HeaderLength = 20;
    const int StreamIdLength = 40;
    const int BlockHeaderLength = StreamIdLength + 16;
    const int ChecksumLength = 8;

    /// <summary>A segment file's metadata up to this size is read from the store with one request.</summary>
    const int TypicalMetadataSize = 64 << 10;

    static ReadOnlySpan<byte> Magic => "SLOTHIST"u8;

    public static byte[] EncodeHeader(SegmentMetadata metadata, long bytesOfBlocks)
    {
        var compressed = HistoryDocument.Serialize(metadata, HistoryFormatJson.Default.SegmentMetadata);
        using var head = new MemoryStream();
        using var writer = new BinaryWriter(head);
        writer.Write(Magic);
        writer.Write(compressed.Length);
        writer.Write(bytesOfBlocks);
        writer.Write(compressed);
        return head.ToArray();
    }

    /// <param name="block">Receives the encoded block, replacing its previous content.</param>
    public static void EncodeBlock(string stream, long from, MemoryStream plain, EncryptionKey? key, MemoryStream block)
    {
        block.SetLength(BlockHeaderLength);
        block.Position = BlockHeaderLength;
        plain.Position = 0;
        FileCodec.Encode(plain, block, key);

        using var writer = new BinaryWriter(block, Encoding.ASCII, leaveOpen: true);
        block.Position = 0;
        writer.Write(Encoding.ASCII.GetBytes(stream));
        writer.Write(from);
        writer.Write((int)plain.Length);
        writer.Write((int)block.Length - BlockHeaderLength);
        block.Position = block.Length;
        writer.Write(XxHash3.HashToUInt64(block.Written()));
    }

    public static SegmentMetadata ReadMetadata(IStore store, StoredFile file, CancellationToken token)
    {
        using var start =
            store.Read(file with { Size = Math.Min(file.Size, HeaderLength + TypicalMetadataSize) }, token);
        var length = ReadHeader(start, file);
        if (length <= TypicalMetadataSize)
        {
            return Parse(Take(start, length, file), file);
        }

        using var longer = store.Read(file with { Size = HeaderLength + length }, token);
        return ReadMetadata(longer, file);
    }

    public static SegmentMetadata ReadMetadata(Stream stored, StoredFile file) =>
        Parse(Take(stored, ReadHeader(stored, file), file), file);

    /// <summary>Reads the blocks and verifies the entire file. Each block is valid until the next is read.</summary>
    public static IEnumerable<StreamBlock> ReadBlocks(IStore store, StoredFile file, CancellationToken token)
    {
        using var stored = store.Read(file, token);
        var metadata = Take(stored, ReadHeader(stored, file), file);
        AssertIntact(metadata, file);
        var left = file.Size - HeaderLength - metadata.Length;
        var buffer = new byte[Math.Clamp(left, BlockHeaderLength, 2 * MaxBlockSize)];
        while (left > 0)
        {
            var block = ReadBlock(stored, buffer, file);
            left -= BlockHeaderLength + block.Compressed.Length + ChecksumLength;
            yield return block;
        }
    }

    static StreamBlock ReadBlock(Stream stored, byte[] buffer, StoredFile file)
    {
        Fill(stored, buffer.AsSpan(0, BlockHeaderLength), file);
        var numbers = buffer.AsSpan(StreamIdLength);
        var size = BinaryPrimitives.ReadInt32LittleEndian(numbers[12..]);
        if (size < 0 || size > buffer.Length - BlockHeaderLength - ChecksumLength)
        {
            throw Damaged(file);
        }

        Fill(stored, buffer.AsSpan(BlockHeaderLength, size + ChecksumLength), file);
        var end = BlockHeaderLength + size;
        if (XxHash3.HashToUInt64(buffer.AsSpan(0, end)) != BinaryPrimitives.ReadUInt64LittleEndian(buffer.AsSpan(end)))
        {
            throw Damaged(file);
        }

        return new StreamBlock(
            Encoding.ASCII.GetString(buffer, 0, StreamIdLength),
            BinaryPrimitives.ReadInt64LittleEndian(numbers),
            BinaryPrimitives.ReadInt32LittleEndian(numbers[8..]),
            buffer.AsMemory(BlockHeaderLength, size));
    }

    /// <returns>The length of the metadata that follows the segment file's header.</returns>
    static int ReadHeader(Stream stored, StoredFile file)
    {
        var head = Take(stored, HeaderLength, file).AsSpan();
        var metadata = BinaryPrimitives.ReadInt32LittleEndian(head[8..]);
        var blocks = BinaryPrimitives.ReadInt64LittleEndian(head[12..]);
        var fits = metadata is > 0 and < HistoryDocument.MaxSize && HeaderLength + metadata + blocks == file.Size;
        return head.StartsWith(Magic) && fits ? metadata : throw Damaged(file);
    }

    static SegmentMetadata Parse(byte[] metadata, StoredFile file) =>
        HistoryDocument.Read(new MemoryStream(metadata), HistoryFormatJson.Default.SegmentMetadata, file.Name);

    static void AssertIntact(byte[] metadata, StoredFile file)
    {
        using var plain = FileCodec.Decode(new MemoryStream(metadata), key: null);
        if (TransferException.Catch(() => plain.CopyTo(Stream.Null)) is not null)
        {
            throw Damaged(file);
        }
    }

    static byte[] Take(Stream stored, int length, StoredFile file)
    {
        var bytes = new byte[length];
        Fill(stored, bytes, file);
        return bytes;
    }

    static void Fill(Stream stored, Span<byte> bytes, StoredFile file)
    {
        if (stored.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) < bytes.Length)
        {
            throw Damaged(file);
        }
    }

    static TransferException Damaged(StoredFile file) => HistoryDocument.Broken(file.Name, "is damaged");
}

/// <summary>Replication stream bytes that follow an offset. Blocks may overlap, and may end mid-command.</summary>
readonly record struct StreamBlock(string Stream, long From, int Length, ReadOnlyMemory<byte> Compressed);
