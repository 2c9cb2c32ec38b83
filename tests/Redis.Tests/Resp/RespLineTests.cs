using System.Text;

namespace Slotwise.Redis.Tests;

public sealed class RespLineTests
{
    [Theory]
    [InlineData("+OK\r\n", RespType.SimpleString, null)]
    [InlineData("+5\r\n", RespType.SimpleString, null)]
    [InlineData("-ERR no\r\n", RespType.Error, null)]
    [InlineData(":-9223372036854775808\r\n", RespType.Integer, long.MinValue)]
    [InlineData(":18446744073709551615\r\n", RespType.Integer, null)]
    [InlineData("_\r\n", RespType.Null, null)]
    [InlineData("$0\r\n", RespType.BulkString, 0L)]
    [InlineData("$-1\r\n", RespType.BulkString, -1L)]
    [InlineData("*-1\r\n", RespType.Array, -1L)]
    [InlineData("%999999999999999999\r\n", RespType.Map, 999999999999999999)]
    [InlineData("%9999999999999999999\r\n", RespType.Invalid, null)]
    [InlineData("|-1\r\n", RespType.Invalid, null)]
    [InlineData("$-2\r\n", RespType.Invalid, null)]
    [InlineData("$+1\r\n", RespType.Invalid, null)]
    [InlineData("$\r\n", RespType.Invalid, null)]
    [InlineData("$1\n", RespType.Invalid, null)]
    [InlineData("$1\rx\n", RespType.Invalid, null)]
    [InlineData("$EOF:mark\r\n", RespType.Invalid, null)]
    [InlineData("+\n", RespType.Invalid, null)]
    [InlineData("\n", RespType.Invalid, null)]
    [InlineData("\r\n", RespType.Invalid, null)]
    public void A_line_is_read_once_it_has_ended(string wire, RespType type, long? number)
    {
        var bytes = Encoding.ASCII.GetBytes(wire + "+next\r\n");
        for (var length = 0; length < wire.Length; length++)
        {
            Assert.False(RespLine.TryRead(bytes.AsSpan(0, length), 30, out _));
        }

        for (var length = wire.Length; length <= bytes.Length; length++)
        {
            Assert.True(RespLine.TryRead(bytes.AsSpan(0, length), 30, out var line));
            Assert.Equal((type, number, wire.Length, false), (line.Type, line.Number, line.Length, line.IsTruncated));
            Assert.Equal(wire.TrimEnd(), Encoding.ASCII.GetString(line.Content));
        }
    }

    [Theory]
    [InlineData('-', RespType.Error)]
    [InlineData('$', RespType.Invalid)]
    [InlineData('x', RespType.Invalid)]
    public void A_long_line_is_cut(char first, RespType type)
    {
        Assert.True(RespLine.TryRead(Encoding.ASCII.GetBytes($"{first}{new string('1', 28)}\r\n"), 30, out var line));
        Assert.Equal((type, 30, true), (line.Type, line.Length, line.IsTruncated));
    }
}
