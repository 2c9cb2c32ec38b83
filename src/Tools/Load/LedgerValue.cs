using System.Buffers.Text;
using System.Text;

namespace Slotwise.Tools.Load;

/// <summary>
/// The values that <c>slotwise load</c> writes: <c>PLACE|NUMBER|filler</c>, where PLACE is the key or key/field and
/// NUMBER counts the writes to it. The filler is deterministic, so a reader can verify every byte.
/// </summary>
static class LedgerValue
{
    /// <summary>Builds the value of the n-th write to a key or field, padded to <c>size</c> bytes.</summary>
    public static byte[] Build(string place, long number, int size)
    {
        var head = Encoding.UTF8.GetBytes($"{place}|{number}|");
        var value = new byte[Math.Max(size, head.Length)];
        head.CopyTo(value, 0);
        for (var i = head.Length; i < value.Length; i++)
        {
            value[i] = (byte)('a' + ((number + i) % 26));
        }

        return value;
    }

    /// <summary>Extracts a write's number. Returns false unless every byte is what that write stored here.</summary>
    public static bool TryRead(string place, ReadOnlySpan<byte> value, int size, out long number)
    {
        number = 0;
        var start = Encoding.UTF8.GetByteCount(place) + 1;
        return value.Length > start
            && Utf8Parser.TryParse(value[start..], out number, out _)
            && value.SequenceEqual(Build(place, number, size));
    }
}
