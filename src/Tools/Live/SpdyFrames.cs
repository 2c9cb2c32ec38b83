using System.Buffers.Binary;
using System.Text;

namespace Slotwise.Tools.Live;

/// <summary>
/// Encodes the SPDY/3.1 frames of a port-forward. A frame starts with its stream ID, or with a negative number for a
/// control frame's type, followed by one byte of flags and three of length.
/// </summary>
static class SpdyFrames
{
    public const int HeaderLength = 8;
    public const byte Fin = 1;
    public const int Reset = Control | 3;
    public const int GoAway = Control | 7;

    const int Control = unchecked((int)0x8003_0000);
    const int NewStream = Control | 1;
    const int Cancelled = 5;

    public static void WriteHeader(Span<byte> frame, int streamOrKind, byte flags, int length)
    {
        BinaryPrimitives.WriteInt32BigEndian(frame, streamOrKind);
        BinaryPrimitives.WriteInt32BigEndian(frame[4..], (flags << 24) | length);
    }

    /// <summary>
    /// Opens a stream. The headers of all streams form one zlib stream. This writes only uncompressed blocks, each
    /// followed by an empty one that makes the reader flush.
    /// </summary>
    public static byte[] Open(int stream, string type, int port, int request, bool isFirst)
    {
        string[] texts = ["streamtype", type, "port", $"{port}", "requestid", $"{request}"];
        byte[] headers = [.. Number(texts.Length / 2), .. texts.SelectMany(text => Number(text.Length).Concat(Encoding.ASCII.GetBytes(text)))];
        byte[] zlibHeader = isFirst ? [0x78, 0x01] : [];
        byte[] noParentAndNoPriority = [0, 0, 0, 0, 0, 0];
        return Frame(NewStream, flags: 0, [.. Number(stream), .. noParentAndNoPriority, .. zlibHeader, .. Stored(headers), .. Stored([])]);
    }

    /// <summary>Closes a stream after its data (FIN), and resets it so that the peer releases it.</summary>
    public static byte[] Close(int stream) => [.. Frame(stream, Fin, []), .. Frame(Reset, flags: 0, [.. Number(stream), .. Number(Cancelled)])];

    static byte[] Stored(byte[] block) => [0, (byte)block.Length, (byte)(block.Length >> 8), (byte)~block.Length, (byte)(~block.Length >> 8), .. block];

    static byte[] Number(int number) => [(byte)(number >> 24), (byte)(number >> 16), (byte)(number >> 8), (byte)number];

    static byte[] Frame(int streamOrKind, byte flags, byte[] content)
    {
        var frame = new byte[HeaderLength + content.Length];
        WriteHeader(frame, streamOrKind, flags, content.Length);
        content.CopyTo(frame, HeaderLength);
        return frame;
    }
}
