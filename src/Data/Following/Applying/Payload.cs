using System.IO.Hashing;
using Slotwise.Data.Rdb;
using Slotwise.Data.Restores.Writing;

namespace Slotwise.Data.Following.Applying;

/// <summary>Buffers one value in the target's RDB format. Large ones go to disk, as RESP needs the length.</summary>
sealed class Payload(Target target) : OneWayStream(FileAccess.Write)
{
    readonly MemoryStream _held = new();
    FileStream? _file;
    StringSizes _sizes;

    public bool IsLarge => _file is not null;

    public void Fill(RdbValue value)
    {
        _file?.Dispose();
        _file = null;
        _held.SetLength(0);
        RdbPayloads.Copy(value, target.Version, this);
        _sizes = value.Input.Sizes;
    }

    /// <summary>Returns the value as a RESTORE payload. Only valid if <see cref="IsLarge"/> is false.</summary>
    public byte[] ToArgument()
    {
        byte[] body = [.. _held.Written(), (byte)target.Version.Number, (byte)(target.Version.Number >> 8)];
        var crc = new Crc64(RdbInput.Crc);
        crc.Append(body);
        return [.. body, .. BitConverter.GetBytes(crc.GetCurrentHashAsUInt64())];
    }

    public void WriteTo(KeyWriter writer, ReadOnlySpan<byte> key, KeyTimes times)
    {
        // Fast path: use SET for a short, uncompressed string without LRU or LFU data.
        if (_file is null && _held.Written() is [(byte)RdbType.String, < 0x80 and var length, .. var rest]
            && times is { Frequency: null, IdleSeconds: null, Expiry: null or > 0 })
        {
            writer.Set(SlotHash.Of(key), key, length < 0x40 ? rest : rest[1..], times.Expiry);
            return;
        }

        if (_file is null)
        {
            writer.Begin(key, times, _held.Length);
            writer.Write(_held.Written());
            writer.End(times);
            return;
        }

        _file.Position = 0;
        if (target.Version.TypeOf((byte)_file.ReadByte()) is { } type && ValueInParts.Suits(type, _sizes))
        {
            target.AssertTakes(_sizes.Longest);
            new ValueInParts(writer, key.ToArray(), times, new RdbValue(new RdbInput(_file), type)).Write();
            return;
        }

        target.AssertTakes(_file.Length + KeyWriter.FooterLength);
        _file.Position = 0;
        writer.Begin(key, times, _file.Length);
        _file.CopyTo(new Sink(writer.Write));
        writer.End(times);
        writer.Drain();
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (_file is null && _held.Length + buffer.Length > Survey.LongestHeld)
        {
            _file = ScratchFile.Create();
            _held.WriteTo(_file);
        }

        (_file ?? (Stream)_held).Write(buffer);
    }

    protected override void Dispose(bool disposing)
    {
        _file?.Dispose();
        _held.Dispose();
        base.Dispose(disposing);
    }
}
