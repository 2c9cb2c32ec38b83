using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace Slotwise.Data.Comparing;

/// <summary>
/// Decodes the compressed bitmaps of Redis 8.12, which have the portable 64-bit format of Roaring. Each chunk of 65,536
/// bits is stored as a list of positions, as ranges or as plain bits, depending on how it was written.
/// </summary>
static class RoaringBitmaps
{
    const int CookieWithoutRuns = 12346;
    const int CookieWithRuns = 12347;
    const int MaxListedPositions = 4096;
    const int MinChunksWithOffsets = 4;
    const int ChunkBytes = 8192;

    /// <param name="add">Receives each chunk's number, and a hash of its bits that is the same in every form.</param>
    public static void HashChunks(Stream bitmap, Action<long, long> add)
    {
        using var reader = new BinaryReader(bitmap);
        try
        {
            var bits = new byte[ChunkBytes];
            for (var left = reader.ReadUInt64(); left > 0; left--)
            {
                HashBucket(reader, bits, add);
            }
        }
        catch (EndOfStreamException)
        {
            throw Damaged();
        }
    }

    static void HashBucket(BinaryReader reader, byte[] bits, Action<long, long> add)
    {
        long bucket = reader.ReadUInt32();
        var cookie = reader.ReadUInt32();
        var hasRuns = (ushort)cookie == CookieWithRuns;
        var count = hasRuns ? (cookie >> 16) + 1 : cookie == CookieWithoutRuns ? reader.ReadUInt32() : throw Damaged();
        var chunks = new (ushort Number, ushort LastIndex)[count <= 1 << 16 ? count : throw Damaged()];
        var runFlags = new byte[(count + 7) / 8];
        reader.ReadExactly(hasRuns ? runFlags : []);
        reader.ReadExactly(MemoryMarshal.AsBytes(chunks.AsSpan()));
        reader.BaseStream.Position += hasRuns && count < MinChunksWithOffsets ? 0 : count * sizeof(uint);
        foreach (var (index, (number, lastIndex)) in chunks.Index())
        {
            ReadChunk(reader, hasRuns: ((runFlags[index / 8] >> (index % 8)) & 1) == 1, lastIndex + 1, bits);
            add((bucket << 16) + number, (long)XxHash3.HashToUInt64(bits));
        }
    }

    static void ReadChunk(BinaryReader reader, bool hasRuns, int setBits, byte[] bits)
    {
        if (!hasRuns && setBits > MaxListedPositions)
        {
            reader.ReadExactly(bits);
            return;
        }

        Array.Clear(bits);
        for (var left = hasRuns ? reader.ReadUInt16() : setBits; left > 0; left--)
        {
            int first = reader.ReadUInt16();
            var last = Math.Min(ushort.MaxValue, first + (hasRuns ? reader.ReadUInt16() : 0));
            for (var bit = first; bit <= last; bit++)
            {
                bits[bit / 8] |= (byte)(1 << (bit % 8));
            }
        }
    }

    static TransferException Damaged() => TransferException.Damaged("has a broken compressed bitmap");
}
