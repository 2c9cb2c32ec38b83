using System.IO.Hashing;
using Slotwise.Data.Rdb;
using Slotwise.Data.Restores.Writing;

namespace Slotwise.Data.Following.Applying;

/// <summary>Buffers one value in the target's RDB format. Large ones go to disk, as RESP needs the length.</summary>
sealed class ValueBuffer(ImportTarget target) : OneWayStream(FileAccess.Write)
{
    readonly MemoryStream _memory = new();
    FileStream? _file;
    StringSizes _sizes;

    public bool IsLarge => _file is not null;

    public void Fill(RdbValue value)
    {
        _file?.Dispose();
        _file = null;
        _memory.SetLength(0);
        RdbPayloads.Copy(value, target.Version, this);
        _sizes = value.Input.Sizes;
    }

    /// <summary>Returns the value as a RESTORE payload. Only valid if <see cref="IsLarge"/> is false.</summary>
    public byte[] ToArgument()
    {
        byte[] body = [.. _memory.Written(), (byte)target.Version.Number, (byte)(target.Version.Number >> 8)];
        var crc = new Crc64(RdbInput.Crc);
        crc.Append(body);
        return [.. body, .. BitConverter.GetBytes(crc.GetCurrentHashAsUInt64())];
    }

    public void WriteTo(KeyWriter writer, ReadOnlySpan<byte> key, KeyTimes times)
    {
        // Fast path: use SET for a short, uncompressed string without LRU or LFU data or a BLESS mark.
        if (_file is null && _memory.Written() is [(byte)RdbType.String, < 0x80 and var length, .. var rest]
            && times is { Frequency: null, IdleSeconds: null, Expiry: null or > 0 } && !writer.NeedsDraft(times))
        {
            writer.Set(SlotHash.Of(key), key, length < 0x40 ? rest : rest[1..], times.Expiry);
            return;
        }

        if (_file is null)
        {
            writer.Begin(key, times, _memory.Length);
            writer.Write(_memory.Written());
            writer.End(times);
            return;
        }

        _file.Position = 0;
        if (target.Version.TypeOf((byte)_file.ReadByte()) is { } type && ChunkedValueWriter.CanWrite(type, _sizes))
        {
            target.AssertAccepts(_sizes.Longest);
            new ChunkedValueWriter(writer, key.ToArray(), times, new RdbValue(new RdbInput(_file), type)).Write();
            return;
        }

        target.AssertAccepts(_file.Length + KeyWriter.FooterLength);
        _file.Position = 0;
        writer.Begin(key, times, _file.Length);
        _file.CopyTo(new SinkStream(writer.Write));
        writer.End(times);
        writer.Drain();
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (_file is null && _memory.Length + buffer.Length > FileSurvey.MaxBuffered)
        {
            _file = ScratchFile.Create();
            _memory.WriteTo(_file);
        }

        (_file ?? (Stream)_memory).Write(buffer);
    }

    protected override void Dispose(bool disposing)
    {
        _file?.Dispose();
        _memory.Dispose();
        base.Dispose(disposing);
    }
}
