using System.IO.Hashing;

namespace Slotwise.Data.Rdb;

/// <summary>Reads RDB numbers and strings through one buffer. Lengths in the file never size an allocation.</summary>
sealed class RdbInput(Stream stream)
{
    /// <summary>The maximum size of a key, function library or listpack value that is read into memory.</summary>
    public const int MaxBuffered = 16 << 20;

    public static readonly Crc64ParameterSet Crc = Crc64ParameterSet.Create(0xad93d23594c935a9, 0, 0, true);

    const byte FirstInteger = 0xc0;
    const byte Compressed = 0xc3;

    readonly byte[] _buffer = new byte[64 << 10];
    readonly Crc64 _crc = new(Crc);
    int _at;
    int _end;
    int _echoed;
    long _beforeBuffer;

    /// <summary>Whether commands may follow the RDB file.</summary>
    public bool IsAppendOnly { get; init; }

    /// <summary>The number of bytes consumed so far.</summary>
    public long Position => _beforeBuffer + _at;

    /// <summary>The unread bytes that are already in the buffer.</summary>
    public ReadOnlySpan<byte> Buffered => _buffer.AsSpan(_at.._end);

    public HashTemplates Templates => field ??= new HashTemplates(this);

    /// <summary>While set, this stream receives a copy of every byte that is read.</summary>
    public Stream? Echo
    {
        get;
        set
        {
            field?.Write(_buffer.AsSpan(_echoed.._at));
            field = value;
            _echoed = _at;
        }
    }

    /// <summary>The form in which listpacks are echoed. Null leaves them as they are.</summary>
    public BackLengthForm? EchoedForm { get; set; }

    /// <summary>Statistics on the strings that were read since this was last set.</summary>
    public StringSizes Sizes { get; set; }

    public byte ReadByte() => _at < _end ? _buffer[_at++] : Take(1)[0];

    public long ReadInt64() => BinaryPrimitives.ReadInt64LittleEndian(Take(8));

    /// <summary>Reads a few bytes. The result is valid until the next read.</summary>
    public ReadOnlySpan<byte> Take(int count)
    {
        if (_end - _at < count && !TryFill(count))
        {
            throw TransferException.Damaged("is cut short");
        }

        _at += count;
        return _buffer.AsSpan(_at - count, count);
    }

    public ulong ReadNumber() => ReadNumber(ReadByte());

    public void SkipNumbers(int count)
    {
        while (count-- > 0)
        {
            ReadNumber();
        }
    }

    public void SkipString() => CopyString(to: null, ulong.MaxValue);

    /// <summary>Replaces the content of the buffer with the next string.</summary>
    public ReadOnlySpan<byte> ReadString(MemoryStream buffer)
    {
        buffer.SetLength(0);
        CopyString(buffer, MaxBuffered);
        return buffer.Written();
    }

    /// <summary>Decodes the next string, of any length, to a seekable stream that the caller disposes.</summary>
    public Stream ReadLongString()
    {
        var buffer = CreateBufferForString();
        try
        {
            CopyString(buffer, ulong.MaxValue);
            buffer.Position = 0;
            return buffer;
        }
        catch
        {
            buffer.Dispose();
            throw;
        }
    }

    /// <summary>Creates a buffer that can hold the next string: in memory, or on disk for a long one.</summary>
    public Stream CreateBufferForString()
    {
        var length = PeekStringLength();
        try
        {
            return length <= MaxBuffered ? new MemoryStream() : ScratchFile.Create();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // For this reason, the operator repeats a restore in a Job that has a volume for temporary files.
            throw new TransferException(
                Failure.UnknownFormat,
                $"a packed value of {length:N0} bytes needs a temporary file ({error.Message}): "
                + "set TMPDIR to a writable folder");
        }
    }

    /// <summary>Returns the decoded length of the next string without consuming it, or 0 for an integer.</summary>
    public ulong PeekStringLength()
    {
        const int MaxHeadLength = 19;
        var head = Peek(MaxHeadLength);
        if (head is [Compressed, var first, ..])
        {
            head = head[Math.Min(head.Length, first switch { < 0x40 => 2, < 0x80 => 3, 0x80 => 6, _ => 10 })..];
        }

        return head switch
        {
            [< 0x40 and var only, ..] => only,
            [< 0x80 and var high, var low, ..] => (ulong)(((high & 0x3f) << 8) | low),
            [0x80, _, _, _, _, ..] => BinaryPrimitives.ReadUInt32BigEndian(head[1..]),
            [0x81, ..] and { Length: > 8 } => BinaryPrimitives.ReadUInt64BigEndian(head[1..]),
            _ => 0,
        };
    }

    /// <summary>Decodes the next string to a stream, in chunks.</summary>
    public void CopyString(Stream? to, ulong maxLength)
    {
        var first = ReadByte();
        if (first is >= FirstInteger and < Compressed)
        {
            var number = Listpack.ReadSigned(Take(1 << (first - FirstInteger)));
            to?.Write(Listpack.TextOf(number));
            Sizes = Sizes.With(4);
            return;
        }

        var stored = first == Compressed ? ReadNumber() : ReadNumber(first);
        var length = first == Compressed ? ReadNumber() : stored;
        if (length > maxLength)
        {
            throw Unsupported($"a key or packed value of {length:N0} bytes");
        }

        if (length / Lzf.MaxRatio > stored)
        {
            throw Lzf.Damaged();
        }

        Sizes = Sizes.With((long)length);
        if (first == Compressed && to is not null)
        {
            Lzf.Decompress(this, (long)stored, (long)length, to);
            return;
        }

        while (stored > 0)
        {
            var piece = Take((int)Math.Min(stored, (ulong)Math.Max(1, _end - _at)));
            to?.Write(piece);
            stored -= (ulong)piece.Length;
        }
    }

    /// <summary>Reads and verifies the checksum. Zero is accepted, as servers with rdbchecksum off write it.</summary>
    public void ReadChecksum()
    {
        var computed = ChecksumSoFar();
        if ((ulong)ReadInt64() is not 0 and var stored && stored != computed)
        {
            throw TransferException.Damaged("has a wrong checksum");
        }
    }

    public ulong ChecksumSoFar()
    {
        TryFill(0);
        return _crc.GetCurrentHashAsUInt64();
    }

    /// <summary>Reads the given number of bytes, or fewer at the end of the file.</summary>
    public ReadOnlySpan<byte> TakeUpTo(int count) => Take(Peek(count).Length);

    /// <summary>Like <see cref="TakeUpTo"/>, but does not consume the bytes.</summary>
    public ReadOnlySpan<byte> Peek(int count) =>
        _end - _at >= count || TryFill(count) ? _buffer.AsSpan(_at, count) : _buffer.AsSpan(_at.._end);

    /// <summary>
    /// Creates the error for unsupported content. It first reads to the end of the file, because only the checksum
    /// distinguishes an unknown format from corruption.
    /// </summary>
    public TransferException Unsupported(string what)
    {
        if (IsAppendOnly)
        {
            return new TransferException(
                Failure.BadFile,
                $"the append-only file is damaged, or has {what}, which Slotwise cannot read: load a copy into the "
                + "kind of server that wrote it, and use the dump of SAVE");
        }

        Echo = null;
        while (TryFill(9))
        {
            _at = _end - 8;
        }

        ReadChecksum();
        return new TransferException(
            Failure.UnknownFormat,
            $"the file has {what}, which Slotwise cannot read: restore it by spec.restoreFrom, into a cluster whose "
            + "image can load it")
        {
            UnknownContent = what,
        };
    }

    ulong ReadNumber(byte first) => first switch
    {
        < 0x40 => first,
        < 0x80 => (ulong)(((first & 0x3f) << 8) | ReadByte()),
        0x80 => BinaryPrimitives.ReadUInt32BigEndian(Take(4)),
        0x81 => BinaryPrimitives.ReadUInt64BigEndian(Take(8)),
        _ => throw Unsupported($"the encoding {first}"),
    };

    bool TryFill(int count)
    {
        Echo?.Write(_buffer.AsSpan(_echoed.._at));
        _crc.Append(_buffer.AsSpan(0, _at));
        _beforeBuffer += _at;
        _buffer.AsSpan(_at.._end).CopyTo(_buffer);
        _end -= _at;
        _at = 0;
        _echoed = 0;
        _end += stream.ReadAtLeast(_buffer.AsSpan(_end), Math.Max(0, count - _end), throwOnEndOfStream: false);
        return _end >= count;
    }
}

/// <summary>The count, total length and maximum length of some strings, uncompressed.</summary>
readonly record struct StringSizes(long Count, long Bytes, long Longest)
{
    public StringSizes With(long length) => new(Count + 1, Bytes + length, Math.Max(Longest, length));
}
