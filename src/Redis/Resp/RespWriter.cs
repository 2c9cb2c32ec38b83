using System.Buffers;
using System.Buffers.Text;

namespace Slotwise.Redis;

public static class RespWriter
{
    const int MaxHeaderLength = 23;

    public static void WriteCommand(IBufferWriter<byte> output, RedisCommand command)
    {
        WriteLength(output, '*', command.Arguments.Length);
        foreach (var argument in command.Arguments)
        {
            WriteLength(output, '$', argument.Length);
            output.Write(argument.Span);
            output.Write("\r\n"u8);
        }
    }

    /// <summary>Returns an upper bound for the bytes that <see cref="WriteCommand"/> writes.</summary>
    public static int MaxLength(RedisCommand command)
    {
        var length = MaxHeaderLength;
        foreach (var argument in command.Arguments)
        {
            length += MaxHeaderLength + argument.Length + 2;
        }

        return length;
    }

    /// <summary>Serializes a reply. Only null depends on the RESP version; other kinds keep their own type.</summary>
    public static void WriteReply(IBufferWriter<byte> output, RespValue reply, bool isResp3)
    {
        switch (reply.Kind)
        {
            case RespKind.Array or RespKind.Set or RespKind.Push or RespKind.Map:
                var type = reply.Kind switch { RespKind.Array => '*', RespKind.Set => '~', RespKind.Push => '>', _ => '%' };
                WriteLength(output, type, reply.Kind == RespKind.Map ? reply.Items.Length / 2 : reply.Items.Length);
                foreach (var item in reply.Items)
                {
                    WriteReply(output, item, isResp3);
                }

                return;
            case RespKind.BulkString or RespKind.VerbatimString:
                var format = reply.Kind == RespKind.BulkString ? [] : "txt:"u8;
                WriteLength(output, format.IsEmpty ? '$' : '=', format.Length + reply.Bytes.Length);
                output.Write(format);
                output.Write(reply.Bytes);
                break;
            default:
                Encoding.UTF8.GetBytes(LineOf(reply, isResp3), output);
                break;
        }

        output.Write("\r\n"u8);
    }

    static string LineOf(RespValue reply, bool isResp3) => reply.Kind switch
    {
        RespKind.Null => isResp3 ? "_" : "$-1",
        RespKind.Boolean => reply == RespValue.Boolean(true) ? "#t" : "#f",
        RespKind.Integer => ":" + reply.AsText(),
        RespKind.Double => "," + reply.AsText(),
        RespKind.BigNumber => "(" + reply.AsText(),
        RespKind.Error => "-" + reply.AsText(),
        _ => "+" + reply.AsText(),
    };

    static void WriteLength(IBufferWriter<byte> output, char type, int length)
    {
        var line = output.GetSpan(MaxHeaderLength);
        line[0] = (byte)type;
        Utf8Formatter.TryFormat(length, line[1..], out var written);
        "\r\n"u8.CopyTo(line[(written + 1)..]);
        output.Advance(written + 3);
    }
}
