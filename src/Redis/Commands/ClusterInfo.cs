namespace Slotwise.Redis;

public sealed class ClusterInfo
{
    readonly InfoFields _fields;

    ClusterInfo(ReadOnlyMemory<byte> text) => _fields = new InfoFields(text);

    /// <summary>Whether the server serves queries.</summary>
    public bool IsOk => _fields.Has("cluster_state", "ok"u8);

    /// <summary>The number of known servers, including this one and those in handshake.</summary>
    public int KnownNodes => (int)Number("cluster_known_nodes");

    /// <summary>The number of masters with at least one slot. Only these vote.</summary>
    public int Size => (int)Number("cluster_size");

    public long CurrentEpoch => Number("cluster_current_epoch");

    public long MyEpoch => Number("cluster_my_epoch");

    /// <summary>The failover vote requests sent since startup; null if the server does not count them.</summary>
    public long? VoteRequestsSent => this["cluster_stats_messages_sent"] is null ? null : Number("cluster_stats_messages_auth-req_sent");

    /// <summary>
    /// Whether a native slot migration (Redis 8.4 or later) is running. A target with fewer replicas than
    /// min-replicas-to-write drops the keys that it receives, but still completes the task (Redis 8.8).
    /// </summary>
    public bool HasSlotTasks => Number("cluster_slot_migration_active_tasks") > 0;

    /// <summary>The cluster bus links that were closed for cluster-link-sendbuf-limit since startup.</summary>
    public long ClosedLinks => Number("total_cluster_links_buffer_limit_exceeded");

    public string? this[string field] => _fields.Find(field);

    public static ClusterInfo Parse(string text) => new(Encoding.UTF8.GetBytes(text));

    internal static ClusterInfo Read(RespValue reply) => new(Replies.Bytes(reply));

    long Number(string field) => _fields.FindNumber(field) ?? 0;
}
