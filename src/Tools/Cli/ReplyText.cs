using System.Buffers;
using System.Text;

namespace Slotwise.Tools.Cli;

/// <summary>Prints a reply, one item per line. A pipe gets the raw bytes, as with redis-cli.</summary>
static class ReplyText
{
    public static void Print(RespValue reply, string label)
    {
        var isTerminal = !(reply.IsError ? Console.IsErrorRedirected : Console.IsOutputRedirected);
        using var output =
            new BufferedStream(reply.IsError ? Console.OpenStandardError() : Console.OpenStandardOutput());
        Write(output, reply, label, isTerminal);
    }

    public static void Write(Stream output, RespValue reply, string label, bool isTerminal)
    {
        foreach (var item in reply.Items)
        {
            Write(output, item, isTerminal && !item.Items.IsEmpty ? $"{label}  " : label, isTerminal);
        }

        if (!reply.Items.IsEmpty)
        {
            return;
        }

        var nothing = !isTerminal ? "" : reply.IsNull ? "(nil)" : "(empty)";
        var bytes = reply.Bytes.IsEmpty ? Encoding.UTF8.GetBytes(reply.AsText() ?? nothing) : reply.Bytes;

        // Verbatim strings, such as INFO's reply, have CR LF line endings.
        var isProse = reply.Kind == RespKind.VerbatimString;
        bytes = isProse ? bytes.TrimEnd("\r\n"u8) : bytes;
        foreach (var range in bytes.Split((byte)'\n'))
        {
            var line = isProse ? bytes[range].TrimEnd((byte)'\r') : bytes[range];
            output.Write(Encoding.UTF8.GetBytes(label));
            output.Write(isTerminal ? Escape(line) : line);
            output.Write("\n"u8);
        }
    }

    static byte[] Escape(ReadOnlySpan<byte> line)
    {
        var text = new StringBuilder();
        for (int length; !line.IsEmpty; line = line[length..])
        {
            var isPrintable = Rune.DecodeFromUtf8(line, out var letter, out length) == OperationStatus.Done
                && Rune.GetUnicodeCategory(letter) is not (UnicodeCategory.Control or UnicodeCategory.Format);
            text.Append(isPrintable ? $"{letter}" : KeyText.Quote(line[..length], length)[1..^1]);
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }
}
