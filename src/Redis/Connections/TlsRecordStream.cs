using System.Buffers.Binary;
using System.Net.Sockets;

namespace Slotwise.Redis;

/// <summary>
/// Gives a blocking reader one TLS record at a time. Redis 8.8 sends a snapshot from its forked child, and the parent
/// then ends the session with a record that cannot be decrypted. SslStream decrypts all records that it holds, and
/// would drop the end of the snapshot with that one.
/// </summary>
sealed class TlsRecordStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    /// <summary>The type, two bytes of version, and two of length.</summary>
    readonly byte[] _header = new byte[5];
    int _headerRead;
    int _bodyLeft;

    public override int Read(byte[] buffer, int offset, int count)
    {
        var read = base.Read(buffer, offset, Math.Min(count, _bodyLeft > 0 ? _bodyLeft : _header.Length - _headerRead));
        if (_bodyLeft > 0)
        {
            _bodyLeft -= read;
            return read;
        }

        buffer.AsSpan(offset, read).CopyTo(_header.AsSpan(_headerRead));
        _headerRead += read;
        if (_headerRead == _header.Length)
        {
            (_headerRead, _bodyLeft) = (0, BinaryPrimitives.ReadUInt16BigEndian(_header.AsSpan(3)));
        }

        return read;
    }
}
