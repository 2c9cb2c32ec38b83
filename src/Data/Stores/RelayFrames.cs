namespace Slotwise.Data.Stores;

/// <summary>
/// The protocol between a <see cref="RelayedStore"/> and a <see cref="StoreRelay"/>. Frames are length-prefixed. A
/// request has a password, a verb, a name, an offset and a length. A response starts with the name of its failure,
/// which is empty on success. The two sides may be different releases.
/// </summary>
static class RelayFrames
{
    /// <summary>Sends a frame in a single write, because tunnels forward each write as one message.</summary>
    public static async Task WriteAsync(Stream stream, Action<BinaryWriter> write, CancellationToken token)
    {
        using var frame = new MemoryStream();
        using var writer = new BinaryWriter(frame);
        writer.Write(0);
        write(writer);
        BinaryPrimitives.WriteInt32LittleEndian(frame.GetBuffer(), (int)frame.Length - sizeof(int));
        await stream.WriteAsync(frame.GetBuffer().AsMemory(0, (int)frame.Length), token);
    }

    public static async Task<BinaryReader> ReadAsync(Stream stream, int maxLength, CancellationToken token)
    {
        var header = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(header.AsMemory(), token);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
        var frame = length <= maxLength ? new byte[length] : throw new IOException("a message is too long");
        await stream.ReadExactlyAsync(frame.AsMemory(), token);
        return new BinaryReader(new MemoryStream(frame));
    }
}

enum RelayVerb : byte
{
    List = 1,
    Size = 2,
    Read = 3,
    Delete = 4,
}
