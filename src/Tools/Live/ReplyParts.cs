namespace Slotwise.Tools.Live;

static class ReplyParts
{
    /// <summary>0 for anything else, such as the reply about a key that has just expired or moved.</summary>
    public static long Number(this RespValue reply) => reply.TryGetInteger(out var number) ? number : 0;

    public static byte[][] Words(this RespValue list) =>
        Array.ConvertAll(list.ThrowIfError().Items.ToArray(), word => word.Bytes.ToArray());

    public static RespValue Entry(this RespValue map, string name) =>
        map.TryGetEntry(name, out var value) ? value : RespValue.Null;
}
