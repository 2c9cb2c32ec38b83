namespace Slotwise.Data.Rdb;

/// <summary>Decodes a listpack, the compact encoding that Redis uses for small collections.</summary>
static class Listpack
{
    public const int HeaderLength = 6;
    public const byte End = 0xff;

    /// <summary>Enumerates the entries, with integers converted to text.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Entries(ReadOnlyMemory<byte> pack)
    {
        for (var at = HeaderLength; Slice(pack, at, 1).Span[0] is not End and var first;)
        {
            var head = LengthOfHead(first);
            var rest = Slice(pack, at + 1, head - 1).Span;
            var length = (int)Math.Min(int.MaxValue, LengthOfEntry(pack.Span[at..]));
            long? integer = first switch
            {
                < 0x80 => first,
                >= 0xc0 and < 0xe0 => ((first << 8) | rest[0]) << 19 >> 19,
                > 0xf0 => ReadSigned(rest),
                _ => null,
            };
            yield return integer is { } number ? TextOf(number) : Slice(pack, at + head, length - head);
            at += length;
            at += WidthOfBackLength(length, Slice(pack, at, 1).Span[0]);
        }
    }

    /// <summary>Measures an entry from its first five bytes, without its trailing length field.</summary>
    public static long LengthOfEntry(ReadOnlySpan<byte> start) => LengthOfHead(start[0]) + start[0] switch
    {
        >= 0x80 and < 0xc0 => start[0] & 0x3f,
        >= 0xe0 and < 0xf0 => ((start[0] & 0xf) << 8) | start[1],
        0xf0 => (long)BinaryPrimitives.ReadUInt32LittleEndian(start[1..]),
        <= 0xf4 => 0,
        _ => throw Damaged(),
    };

    /// <summary>Measures an entry's trailing length field: seven bits per byte, sometimes after a zero.</summary>
    public static int WidthOfBackLength(long entryLength, byte first) =>
        ((int)long.Log2(entryLength) / 7) + (first == 0 ? 2 : 1);

    /// <summary>Reads a signed little-endian integer of one to eight bytes.</summary>
    public static long ReadSigned(ReadOnlySpan<byte> bytes)
    {
        long number = (sbyte)bytes[^1];
        for (var index = bytes.Length - 2; index >= 0; index--)
        {
            number = (number << 8) | bytes[index];
        }

        return number;
    }

    public static byte[] TextOf(long number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    public static TransferException Damaged() => TransferException.Damaged("has a broken listpack");

    static int LengthOfHead(byte first) =>
        first switch { < 0xc0 => 1, < 0xf0 => 2, 0xf0 => 5, < 0xf4 => first - 0xee, _ => 9 };

    static ReadOnlyMemory<byte> Slice(ReadOnlyMemory<byte> pack, int at, int length) =>
        length >= 0 && length <= pack.Length - at ? pack.Slice(at, length) : throw Damaged();
}
