namespace Slotwise.Data.Rdb;

/// <summary>Decodes a listpack, the compact encoding that Redis uses for small collections.</summary>
static class Listpack
{
    const int HeaderLength = 6;
    const byte End = 0xff;

    /// <summary>Enumerates the entries, with integers converted to text.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Entries(ReadOnlyMemory<byte> pack)
    {
        for (var at = HeaderLength; Slice(pack, at, 1).Span[0] is not End and var first;)
        {
            var head = first switch { < 0xc0 => 1, < 0xf0 => 2, 0xf0 => 5, < 0xf4 => first - 0xee, _ => 9 };
            var rest = Slice(pack, at + 1, head - 1).Span;
            (int Length, long? Number) entry = first switch
            {
                < 0x80 => (0, first),
                < 0xc0 => (first & 0x3f, null),
                < 0xe0 => (0, ((first << 8) | rest[0]) << 19 >> 19),
                < 0xf0 => (((first & 0xf) << 8) | rest[0], null),
                0xf0 => (BinaryPrimitives.ReadInt32LittleEndian(rest), null),
                <= 0xf4 => (0, ReadSigned(rest)),
                _ => throw Damaged(),
            };
            yield return entry.Number is { } number ? TextOf(number) : Slice(pack, at + head, entry.Length);
            at += head + entry.Length;
            at += BackLengthAt(pack, at, head + entry.Length);
        }
    }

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

    /// <summary>Measures an entry's trailing length field: seven bits per byte, sometimes after a zero.</summary>
    static int BackLengthAt(ReadOnlyMemory<byte> pack, int at, int length) =>
        (int.Log2(length) / 7) + (Slice(pack, at, 1).Span[0] == 0 ? 2 : 1);

    static ReadOnlyMemory<byte> Slice(ReadOnlyMemory<byte> pack, int at, int length) =>
        length >= 0 && length <= pack.Length - at ? pack.Slice(at, length) : throw Damaged();
}
