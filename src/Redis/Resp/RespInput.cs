using System.Runtime.CompilerServices;

namespace Slotwise.Redis;

/// <summary>Reads RESP lines and blobs from a stream through one fixed buffer, without materializing values.</summary>
/// <param name="receive">Waits for at least one byte, or throws.</param>
/// <param name="bufferSize">At least <see cref="MaxLineLength"/>.</param>
public sealed class RespInput(Func<Span<byte>, int> receive, int bufferSize)
{
    public const int MaxLineLength = 512;

    readonly byte[] _buffer = new byte[bufferSize];
    int _at;
    int _end;
    long _received;
    bool _isInLongLine;

    /// <summary>How many bytes have been read or skipped.</summary>
    public long Position => _received - (_end - _at);

    ReadOnlySpan<byte> Unread => new(_buffer, _at, _end - _at);

    /// <summary>The line is valid until the next read. If it is truncated, the next call skips its rest.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public RespLine ReadLine()
    {
        if (_isInLongLine)
        {
            SkipRestOfLine();
        }

        RespLine line;
        while (!RespLine.TryRead(Unread, MaxLineLength, out line))
        {
            Fill();
        }

        _at += line.Length;
        _isInLongLine = line.IsTruncated;
        return line;
    }

    /// <summary>Reads the blob after a header line. Skips what does not fit the target, and the CR LF.</summary>
    /// <param name="target">No longer than the blob.</param>
    public void ReadBlob(long length, Span<byte> target)
    {
        var left = length + RespLine.EndLength;
        while (true)
        {
            var count = (int)Math.Min(left, _end - _at);
            var copied = Math.Min(count, target.Length);
            Unread[..copied].CopyTo(target);
            _at += count;
            left -= count;
            if (left == 0)
            {
                return;
            }

            target = target[copied..];
            Fill();
        }
    }

    /// <summary>Reads at least one raw byte. If the buffer is empty, it reads directly into the target.</summary>
    public int Read(Span<byte> target)
    {
        if (_at == _end)
        {
            return Receive(target);
        }

        var count = Math.Min(target.Length, _end - _at);
        Unread[..count].CopyTo(target);
        _at += count;
        return count;
    }

    void SkipRestOfLine()
    {
        while (_isInLongLine)
        {
            if (_at == _end)
            {
                Fill();
            }

            _at += RespLine.MeasureRest(Unread, out _isInLongLine);
        }
    }

    void Fill()
    {
        Unread.CopyTo(_buffer);
        _end -= _at;
        _at = 0;
        _end += Receive(_buffer.AsSpan(_end));
    }

    int Receive(Span<byte> target)
    {
        var count = receive(target);
        _received += count;
        return count;
    }
}
