using K4os.Compression.LZ4.Streams;

namespace Slotwise.Data.Streams;

/// <summary>Reads the dumps that Valkey 9.2 writes with <c>rdbcompression lz4</c>: a header, and one frame.</summary>
static class Lz4Frames
{
    const int HeaderLength = 7;
    const byte Version = 1;
    const byte Lz4 = 1;
    const byte RdbContent = 1;

    public static ReadOnlySpan<byte> Magic => "VCS"u8;

    public static Stream Open(Stream compressed)
    {
        var header = new byte[HeaderLength];
        compressed.ReadAtLeast(header, HeaderLength, throwOnEndOfStream: false);
        return header is [_, _, _, Version, Lz4, 0, RdbContent]
            ? new ChunkReader(Decode(compressed))
            : throw new TransferException(
                Failure.BadFile,
                $"the file has Valkey's header {Convert.ToHexString(header)}, which is not that of lz4: save it with "
                + "rdbcompression yes or lz4");
    }

    static IEnumerable<ReadOnlyMemory<byte>> Decode(Stream compressed)
    {
        using var plain = LZ4Stream.Decode(compressed);
        var chunk = new byte[64 << 10];
        for (int count; (count = Read(plain, chunk)) > 0;)
        {
            yield return chunk.AsMemory(0, count);
        }
    }

    /// <summary>Reads a chunk, and maps the library's various exceptions for a corrupt block to one type.</summary>
    static int Read(LZ4DecoderStream plain, byte[] chunk)
    {
        try
        {
            return plain.Read(chunk);
        }
        catch (Exception error)
            when (error is InvalidOperationException or ArgumentException or NotImplementedException)
        {
            throw new InvalidDataException("a broken lz4 frame", error);
        }
    }
}
