namespace Slotwise.Redis;

/// <summary>Parses non-error replies. An unexpected type throws <see cref="FormatException"/>.</summary>
static class Replies
{
    public static ReadOnlyMemory<byte> Bytes(RespValue reply) =>
        reply.Kind is RespKind.BulkString or RespKind.SimpleString or RespKind.VerbatimString
            ? reply.AsMemory()
            : throw Unexpected("text", reply);

    public static string Text(RespValue reply) => reply.AsText() ?? throw Unexpected("text", reply);

    public static long Integer(RespValue reply) =>
        reply.TryGetInteger(out var number) ? number : throw Unexpected("number", reply);

    public static NodeId NodeId(RespValue reply) =>
        Redis.NodeId.TryParse(reply.Bytes, out var id) ? id : throw Unexpected("node id", reply);

    /// <summary>For commands where only success or failure matters.</summary>
    public static string Status(RespValue reply) => reply.AsText() ?? "";

    public static IReadOnlyList<byte[]> Blobs(RespValue reply) =>
        Array.ConvertAll(reply.Items.ToArray(), item => item.Bytes.ToArray());

    public static IReadOnlyList<string> Texts(RespValue reply) => Array.ConvertAll(reply.Items.ToArray(), Text);

    /// <summary>Parses a RESP3 map or a flat RESP2 array.</summary>
    public static IReadOnlyDictionary<string, string> Map(RespValue reply)
    {
        var map = new SortedDictionary<string, string>(StringComparer.Ordinal);
        for (var i = 0; i + 1 < reply.Items.Length; i += 2)
        {
            map[Text(reply.Items[i])] = Text(reply.Items[i + 1]);
        }

        return map;
    }

    public static RespValue Find(RespValue map, string key) => map.TryGetEntry(key, out var value)
        ? value
        : throw new FormatException($"a map with {key} was expected, not {map.Kind}");

    static FormatException Unexpected(string expected, RespValue reply) =>
        new($"a {expected} was expected, not {reply.Kind}");
}
