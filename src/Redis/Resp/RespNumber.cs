using System.Buffers.Text;

namespace Slotwise.Redis;

static class RespNumber
{
    public static bool TryParseInteger(ReadOnlySpan<byte> text, out long number) =>
        Utf8Parser.TryParse(text, out number, out var used) && used == text.Length;

    // .NET does not parse "inf" and "nan".
    public static bool TryParseDouble(ReadOnlySpan<byte> text, out double number)
    {
        number = text.SequenceEqual("inf"u8) ? double.PositiveInfinity
            : text.SequenceEqual("-inf"u8) ? double.NegativeInfinity
            : text.SequenceEqual("nan"u8) || text.SequenceEqual("-nan"u8) ? double.NaN
            : 0;
        return number != 0 || (Utf8Parser.TryParse(text, out number, out var used) && used == text.Length);
    }
}
