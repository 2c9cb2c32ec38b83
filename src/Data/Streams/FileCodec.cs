using System.Buffers;
using System.IO.Compression;
using System.Security.Cryptography;
using ZstdSharp;
using ZstdSharp.Unsafe;
using static Slotwise.Data.Streams.EncryptionKey;

namespace Slotwise.Data.Streams;

/// <summary>Compresses and encrypts files. When reading, it detects the format from the first bytes.</summary>
/// <remarks>
/// It uses ZstdSharp, because .NET's <c>ZstandardStream</c> ends without an error if a later frame's start is damaged.
/// </remarks>
static class FileCodec
{
    const int BufferLength = 128 << 10;

    /// <summary>The zstd level. Level 3 was slower on RDB files, and its output no smaller.</summary>
    const int Level = 1;

    /// <summary>Limits the zstd window to 32 MiB, so that a file's header cannot dictate the memory use.</summary>
    const int MaxWindowLog = 25;

    public static void Encode(Stream plain, Stream encoded, EncryptionKey? key)
    {
        if (key is null)
        {
            Compress(plain, encoded);
            return;
        }

        var header = key.NewHeader();
        using var cipher = key.CipherOf(header);
        var sealedChunk = new byte[ChunkLength + TagLength];
        var number = 0L;
        using var chunks = new ChunkWriter(ChunkLength, chunk =>
        {
            var output = sealedChunk.AsSpan(0, chunk.Count + TagLength);
            cipher.Encrypt(NonceOf(number++), chunk, output[..^TagLength], output[^TagLength..]);
            encoded.Write(output);
        });
        encoded.Write(header);
        Compress(plain, chunks);
        chunks.EndChunk();
    }

    /// <summary>Opens a file that is plain, compressed with gzip, zstd or lz4, or encrypted by Slotwise.</summary>
    public static Stream Decode(Stream encoded, EncryptionKey? key) => new ChunkReader(Open(encoded, key));

    static void Compress(Stream plain, Stream encoded)
    {
        using var compressor = new Compressor(Level);
        compressor.SetParameter(ZSTD_cParameter.ZSTD_c_checksumFlag, 1);

        // No using statement: disposing writes the end of the frame, which must not happen after a failure.
        var output = new CompressionStream(encoded, compressor);
        plain.CopyTo(output, BufferLength);
        output.Dispose();
    }

    static IEnumerable<ReadOnlyMemory<byte>> Open(Stream encoded, EncryptionKey? key)
    {
        var first = new byte[Magic.Length];
        var seen = new MemoryStream(first, 0, encoded.ReadAtLeast(first, first.Length, throwOnEndOfStream: false));
        var rewound =
            new SourceStream(buffer => seen.Position < seen.Length ? seen.Read(buffer) : encoded.Read(buffer));
        using Stream plain = first switch
        {
            [0x1f, 0x8b, ..] => new GZipStream(rewound, CompressionMode.Decompress),
            [0x28, 0xb5, 0x2f, 0xfd, ..] => Decompress(rewound),
            _ when Magic.SequenceEqual(first) => Decompress(new ChunkReader(Decrypt(rewound, key))),
            _ when first.AsSpan().StartsWith(Lz4Frames.Magic) => Lz4Frames.Open(rewound),
            _ => rewound,
        };

        // The buffer is pooled, because a history has many small blocks.
        var chunk = ArrayPool<byte>.Shared.Rent(BufferLength);
        try
        {
            for (int count; (count = ReadChecked(plain, chunk)) > 0;)
            {
                yield return chunk.AsMemory(0, count);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
        }
    }

    static DecompressionStream Decompress(Stream encoded)
    {
        var plain = new DecompressionStream(encoded, leaveOpen: false);
        plain.SetParameter(ZSTD_dParameter.ZSTD_d_windowLogMax, MaxWindowLog);
        return plain;
    }

    static int ReadChecked(Stream plain, byte[] chunk)
    {
        try
        {
            return plain.Read(chunk);
        }
        catch (Exception error) when (error is ZstdException or InvalidDataException or EndOfStreamException)
        {
            throw TransferException.Damaged($"cannot be unpacked ({error.Message})", error);
        }
    }

    static IEnumerable<ReadOnlyMemory<byte>> Decrypt(Stream encrypted, EncryptionKey? key)
    {
        var header = new byte[HeaderLength];
        var input = new byte[ChunkLength + TagLength];
        var output = new byte[ChunkLength];
        encrypted.ReadExactly(header);
        using var cipher = key?.CipherOf(header) ?? throw WrongKey("the file is encrypted, and no key is given");
        for (var (number, count) = (0L, ChunkLength); count == ChunkLength; number++)
        {
            count = encrypted.ReadAtLeast(input, input.Length, throwOnEndOfStream: false) - TagLength;
            if (count < 0)
            {
                throw TransferException.Damaged("is cut short");
            }

            try
            {
                var tag = input.AsSpan(count, TagLength);
                cipher.Decrypt(NonceOf(number), input.AsSpan(0, count), tag, output.AsSpan(0, count));
            }
            catch (AuthenticationTagMismatchException)
            {
                throw number == 0
                    ? WrongKey("the encryption key does not fit, or the file's beginning is damaged")
                    : TransferException.Damaged("has changed since it was encrypted");
            }

            yield return output.AsMemory(0, count);
        }
    }

    static TransferException WrongKey(string cause) => new(
        Failure.WrongKey, $"{cause}: give the key that the backup was made with ({KeyOptionsHint})");
}
