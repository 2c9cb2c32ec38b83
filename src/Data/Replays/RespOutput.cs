using System.Text.Unicode;

namespace Slotwise.Data.Replays;

/// <summary>Writes commands to a stream.</summary>
static class RespOutput
{
    public static void WriteCommand(this Stream to, params ReadOnlySpan<string> words)
    {
        to.WriteCount(words.Length);
        foreach (var word in words)
        {
            to.WriteArgument(Encoding.UTF8.GetBytes(word));
        }
    }

    public static void WriteCount(this Stream to, int words) => WriteLine(to, '*', words);

    public static void WriteName(this Stream to, ReadOnlySpan<char> name)
    {
        Span<byte> bytes = stackalloc byte[AofInput.MaxNameLength];
        to.WriteArgument(bytes[..Encoding.ASCII.GetBytes(name, bytes)]);
    }

    public static void WriteArgument(this Stream to, ReadOnlySpan<byte> argument)
    {
        WriteLine(to, '$', argument.Length);
        to.Write(argument);
        to.Write("\r\n"u8);
    }

    static void WriteLine(Stream to, char type, int count)
    {
        Span<byte> line = stackalloc byte[RespLine.MaxHeaderLength];
        Utf8.TryWrite(line, CultureInfo.InvariantCulture, $"{type}{count}\r\n", out var length);
        to.Write(line[..length]);
    }
}
