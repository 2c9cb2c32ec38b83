namespace Slotwise.Data.Servers;

/// <summary>
/// Reads and writes the marks with which BLESS of Redis 8.12 protects keys from eviction. DUMP leaves a key's mark out,
/// and SET and RESTORE keep the mark of the key that they overwrite.
/// </summary>
static class BlessMarks
{
    public const string NotKept =
        "keys lose their BLESS marks, and can be evicted: the cluster needs Redis 8.12 or later to keep them";

    public static RedisArgument[] Query(byte[] key) => ["BLESS", "GET", key];

    public static RedisArgument[] Change(RedisArgument key, bool isBlessed) =>
        ["BLESS", isBlessed ? "SET" : "CLEAR", key, "NO-EVICT"];

    /// <summary>Whether a server's marks can be queried. Throws if it has marks, and forbids that.</summary>
    public static bool CanQuery(Server server, CancellationToken token)
    {
        if (server.Info.BlessedKeys is not { } count)
        {
            return false;
        }

        var reply = server.Send([new(Query([(byte)'-']))], token)[0];
        var isForbidden = reply.IsForbidden() && reply.ErrorText != "ERR no such key";
        return isForbidden && count > 0 ? throw server.Refusal("BLESS GET", reply.ErrorText) : !isForbidden;
    }

    /// <summary>Reads the reply to <see cref="Query"/>. A key that is missing or has moved has no mark.</summary>
    public static bool ReadReply(BulkConnection connection)
    {
        var reply = connection.ReadReply();
        if (reply.Type == RespType.Error)
        {
            var error = Encoding.UTF8.GetString(reply.Text);
            return error.Split(' ')[0] is "ERR" or "MOVED" or "ASK" or "TRYAGAIN"
                ? false
                : throw connection.Server.Refusal("BLESS GET", error);
        }

        var isBlessed = false;
        Span<byte> flag = stackalloc byte["NO-EVICT"u8.Length];
        for (var left = reply.Count; left > 0; left--)
        {
            var length = connection.ReadReply().Count;
            connection.ReadBlob(length, flag);
            isBlessed |= length == flag.Length && flag.SequenceEqual("NO-EVICT"u8);
        }

        return isBlessed;
    }
}
