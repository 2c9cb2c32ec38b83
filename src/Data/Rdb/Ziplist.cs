namespace Slotwise.Data.Rdb;

/// <summary>Decodes a ziplist, the compact encoding of Redis 6 that the <see cref="Listpack"/> replaced.</summary>
static class Ziplist
{
    const int HeaderLength = 10;
    const byte End = 0xff;
    const byte LongPrevious = 0xfe;

    /// <summary>Enumerates the entries, with integers converted to text.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Entries(byte[] list)
    {
        for (var at = HeaderLength; list[at] != End;)
        {
            at += list[at] == LongPrevious ? 5 : 1;
            var first = list[at];
            var (head, length) = first switch
            {
                < 0x40 => (1, first),
                < 0x80 => (2, ((first & 0x3f) << 8) | list[at + 1]),
                < 0xc0 => (5, BinaryPrimitives.ReadInt32BigEndian(list.AsSpan(at + 1))),
                _ => (1, first switch { 0xc0 => 2, 0xd0 => 4, 0xe0 => 8, 0xf0 => 3, 0xfe => 1, _ => 0 }),
            };
            var content = list.AsMemory(at + head, length);
            yield return first < 0xc0
                ? content
                : Listpack.TextOf(length == 0 ? (first & 0xf) - 1 : Listpack.ReadSigned(content.Span));
            at += head + length;
        }
    }
}
