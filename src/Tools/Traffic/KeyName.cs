using System.Text;
using Slotwise.Data.Keys;

namespace Slotwise.Tools.Traffic;

/// <summary>Escapes key names for display. All but printable ASCII is written as <c>\xNN</c>.</summary>
static class KeyName
{
    public static string Of(ReadOnlySpan<byte> key) => KeyText.Quote(key, SizeTally.MaxNameLength)[1..^1]
        .Replace(" ", @"\x20", StringComparison.Ordinal)
        .Replace("'", @"\x27", StringComparison.Ordinal);

    public static bool IsTruncated(string name) =>
        name.Length > SlowLogEntry.MaxArgumentBytes && name.EndsWith("...", StringComparison.Ordinal);

    /// <summary>Converts a key name with <c>\xNN</c> or MONITOR's other escapes back to its bytes.</summary>
    public static byte[] ToBytes(string name)
    {
        List<byte> bytes = [];
        for (ReadOnlySpan<byte> rest = Encoding.UTF8.GetBytes(name); !rest.IsEmpty;)
        {
            var (value, length) = rest switch
            {
                [(byte)'\\', (byte)'x', _, _, ..]
                    when byte.TryParse(rest[2..4], NumberStyles.AllowHexSpecifier, null, out var code) => (code, 4),
                [(byte)'\\', var letter, ..] when "nrtab\\\""u8.IndexOf(letter) is >= 0 and var at =>
                    ("\n\r\t\a\b\\\""u8[at], 2),
                _ => (rest[0], 1),
            };
            bytes.Add(value);
            rest = rest[length..];
        }

        return [.. bytes];
    }
}
