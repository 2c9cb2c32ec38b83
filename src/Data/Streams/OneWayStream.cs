namespace Slotwise.Data.Streams;

/// <summary>A non-seekable stream. A subclass overrides the span overload of either Read or Write.</summary>
public abstract class OneWayStream(FileAccess direction) : Stream
{
    public override bool CanRead => direction == FileAccess.Read;

    public override bool CanWrite => !CanRead;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => Length; set => throw new NotSupportedException(); }

    public override int Read(Span<byte> buffer) => throw new NotSupportedException();

    public override void Write(ReadOnlySpan<byte> buffer) => throw new NotSupportedException();

    public sealed override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public sealed override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public sealed override void WriteByte(byte value) => Write([value]);

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}

/// <summary>A write-only stream that passes its data to a delegate.</summary>
sealed class SinkStream(Action<ReadOnlySpan<byte>> write) : OneWayStream(FileAccess.Write)
{
    public override void Write(ReadOnlySpan<byte> buffer) => write(buffer);
}

/// <summary>A read-only stream that gets its data from a delegate.</summary>
sealed class SourceStream(Func<Span<byte>, int> read) : OneWayStream(FileAccess.Read)
{
    public override int Read(Span<byte> buffer) => buffer.IsEmpty ? 0 : read(buffer);
}

static class MemoryStreams
{
    public static ReadOnlySpan<byte> Written(this MemoryStream stream) =>
        stream.GetBuffer().AsSpan(0, (int)stream.Length);
}
