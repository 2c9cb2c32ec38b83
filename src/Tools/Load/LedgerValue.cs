using System.Buffers.Text;
using System.Text;

namespace Slotwise.Tools.Load;

/// <summary>A self-verifying value, <c>PLACE|NUMBER|filler</c>, determined by its cell, number and length.</summary>
static class LedgerValue
{
    /// <summary>Builds a cell's value for a number, at least <paramref name="size"/> bytes long.</summary>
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

    /// <summary>Reads a value's number. Returns false unless every byte matches a value of this cell.</summary>
    public static bool TryRead(string place, ReadOnlySpan<byte> value, int size, out long number)
    {
        number = 0;
        var start = Encoding.UTF8.GetByteCount(place) + 1;
        return value.Length > start
            && Utf8Parser.TryParse(value[start..], out number, out _)
            && value.SequenceEqual(Build(place, number, size));
    }
}
