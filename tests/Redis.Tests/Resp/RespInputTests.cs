using System.Text;

namespace Slotwise.Redis.Tests;

public sealed class RespInputTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(511)]
    [InlineData(10_000)]
    public void Lines_and_blobs_come_back_however_they_are_cut(int piece)
    {
        var random = new Random(piece);
        var texts = Enumerable.Range(0, 600).Select(length => random.GetString("ab$*\r\n", length)).ToList();
        var wire = string.Concat(texts.Select(text => $"-{new string('e', text.Length)}\r\n{Bulk(text)}"));
        var input = InputOf(wire, piece);

        var position = 0;
        foreach (var text in texts)
        {
            Assert.Equal(RespType.Error, input.ReadLine().Type);
            Assert.Equal(text.Length, input.ReadLine().Count);
            var held = new byte[Math.Min(text.Length, random.Next(600))];
            input.ReadBlob(text.Length, held);
            Assert.Equal(text[..held.Length], Encoding.ASCII.GetString(held));
            position += "-\r\n".Length + text.Length + Bulk(text).Length;
            Assert.Equal(position, input.Position);
        }
    }

    [Fact]
    public void A_copy_follows_its_line_without_a_byte_lost()
    {
        var input = InputOf("\n$9\r\nREDIS0011*1\r\n", piece: 7);
        Assert.True(input.ReadLine().Content.IsEmpty);

        var copy = new byte[input.ReadLine().Count];
        for (var filled = 0; filled < copy.Length;)
        {
            filled += input.Read(copy.AsSpan(filled));
        }

        Assert.Equal("REDIS0011", Encoding.ASCII.GetString(copy));
        Assert.Equal(14, input.Position);
        Assert.Equal(RespType.Array, input.ReadLine().Type);
    }

    [Fact]
    public void Long_lines_and_values_take_no_memory()
    {
        var text = new string('x', 1 << 20);
        var input = InputOf($"-{text}\r\n{Bulk(text)}:7\r\n", piece: 4096);
        var before = GC.GetAllocatedBytesForCurrentThread();

        input.ReadLine();
        input.ReadBlob(input.ReadLine().Count, target: []);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000);
        Assert.Equal(7, input.ReadLine().Number);
    }

    [Fact]
    public void An_endless_length_is_invalid_before_it_ends() =>
        Assert.Equal(RespType.Invalid, InputOf("*" + new string('1', 1000), piece: 1).ReadLine().Type);

    static string Bulk(string text) => $"${text.Length}\r\n{text}\r\n";

    static RespInput InputOf(string wire, int piece)
    {
        var stream = new MemoryStream(Encoding.ASCII.GetBytes(wire));
        return new(target => stream.ReadAtLeast(target[..Math.Min(piece, target.Length)], 1), RespInput.MaxLineLength);
    }
}
