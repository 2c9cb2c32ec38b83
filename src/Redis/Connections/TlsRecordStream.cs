using System.Buffers.Binary;
using System.Net.Sockets;

namespace Slotwise.Redis;

/// <summary>
/// Limits each synchronous read to one TLS record. Redis 8.8 sends a snapshot from its forked child, and the parent
/// then closes the session with a record that cannot be decrypted. SslStream decrypts all buffered records at once, and
/// would drop the end of the snapshot along with that record.
/// </summary>
sealed class TlsRecordStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    /// <summary>The record header: one byte of type, two of version and two of length.</summary>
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
            _headerRead = 0;
            _bodyLeft = BinaryPrimitives.ReadUInt16BigEndian(_header.AsSpan(3));
        }

        return read;
    }
}
