namespace Slotwise.Data.History.Archiving;

/// <summary>Which servers may give the archiver a stream.</summary>
static class TapSources
{
    /// <summary>
    /// A master would count the archiver for min-replicas-to-write, and a server that ends would wait for it.
    /// </summary>
    public static bool MayServe(RedisInfo info, string stream) =>
        info.ReplicationId == stream
        && info["repl_backlog_active"] == "1"
        && info["shutdown_in_milliseconds"] is null
        && (info.IsMaster ? info.GoodReplicas is null : info.IsMasterLinkUp);

    /// <summary>Whether the backlog has lost what follows an offset. The server would answer with a fork.</summary>
    public static bool HasPassed(RedisInfo info, long offset) =>
        info.Number("repl_backlog_first_byte_offset") > offset + 1;
}
