namespace Slotwise.Tools.Live;

static class ReplyExtensions
{
    /// <summary>
    /// Returns an integer reply, or 0 for any other, such as one for a key that just expired or moved.
    /// </summary>
    public static long Number(this RespValue reply) => reply.TryGetInteger(out var number) ? number : 0;

    public static byte[][] ByteStrings(this RespValue list) =>
        Array.ConvertAll(list.ThrowIfError().Items.ToArray(), word => word.Bytes.ToArray());

    public static RespValue Entry(this RespValue map, string name) =>
        map.TryGetEntry(name, out var value) ? value : RespValue.Null;
}
