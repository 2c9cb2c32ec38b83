namespace Slotwise.Data.History.Archiving;

/// <summary>Decides which servers the archiver may read a replication stream from.</summary>
static class TapSources
{
    /// <summary>
    /// Whether the server can serve the stream. This excludes a master with min-replicas-to-write, which would count
    /// the archiver as a replica, and a server that is shutting down, which would wait for it.
    /// </summary>
    public static bool MayServe(RedisInfo info, string stream) =>
        info.ReplicationId == stream
        && info["repl_backlog_active"] == "1"
        && info["shutdown_in_milliseconds"] is null
        && (info.IsMaster ? info.GoodReplicas is null : info.IsMasterLinkUp);

    /// <summary>Whether the data after an offset has left the backlog, so that PSYNC would cause a fork.</summary>
    public static bool HasLeftBacklog(RedisInfo info, long offset) =>
        info.Number("repl_backlog_first_byte_offset") > offset + 1;
}
