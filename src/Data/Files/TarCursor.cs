using System.Formats.Tar;
using Slotwise.Data.Catalogue;

namespace Slotwise.Data.Files;

/// <summary>A forward-only reader of a tar archive.</summary>
sealed class TarCursor : IDisposable
{
    readonly Stream _stored;
    readonly Stream _plain;
    readonly TarReader _reader;
    TarEntry? _entry;
    long _left;

    public TarCursor(RdbFile archive, TransferProgress? progress, CancellationToken token)
    {
        _stored = archive.Store.Read(archive.Stored, token);
        _plain = FileCodec.Decode(new SourceStream(ReadStored), archive.Key);
        _reader = new TarReader(_plain);

        int ReadStored(Span<byte> buffer)
        {
            token.ThrowIfCancellationRequested();
            var count = _stored.Read(buffer);
            progress?.AddBytes(count);
            return count;
        }
    }

    /// <summary>The zero-based index of the current entry.</summary>
    public int Number { get; private set; } = -1;

    /// <summary>Moves to the next entry; null at the end of the archive.</summary>
    public TarEntry? Next()
    {
        try
        {
            _entry = _reader.GetNextEntry();
            _left = _entry?.DataStream is null ? 0 : _entry.Length;
            Number++;
            return _entry;
        }
        catch (EndOfStreamException error)
        {
            throw TransferException.Damaged("is cut short", error);
        }
        catch (Exception error) when (error is InvalidDataException or NotSupportedException or FormatException
            or OverflowException or ArgumentException or InvalidOperationException)
        {
            throw TransferException.Damaged($"is no tar archive that can be read ({error.Message})", error);
        }
    }

    /// <summary>Fills the buffer, unless the entry ends before.</summary>
    public int Read(Span<byte> buffer)
    {
        var wanted = (int)Math.Min(_left, buffer.Length);
        _left -= wanted;
        return wanted == 0 || _entry!.DataStream!.ReadAtLeast(buffer[..wanted], wanted, false) == wanted
            ? wanted
            : throw TransferException.Damaged("is cut short");
    }

    /// <summary>
    /// Checks that only zeros follow, as a zeroed header looks like the end. Also verifies gzip's CRC.
    /// </summary>
    public void AssertNothingFollows()
    {
        var length = 0L;
        using var rest = new SinkStream(bytes =>
        {
            length += bytes.Length;
            ArchiveIndex.AssertSize(length);
            if (bytes.ContainsAnyExcept((byte)0))
            {
                throw TransferException.Damaged("has more data after the end of the archive");
            }
        });
        _plain.CopyTo(rest);
    }

    public void Dispose()
    {
        _reader.Dispose();
        _plain.Dispose();
        _stored.Dispose();
    }
}
