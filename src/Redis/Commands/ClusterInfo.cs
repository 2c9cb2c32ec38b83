namespace Slotwise.Redis;

public sealed class ClusterInfo
{
    readonly FieldText _fields;

    ClusterInfo(ReadOnlyMemory<byte> text) => _fields = new FieldText(text);

    /// <summary>The node serves queries.</summary>
    public bool IsOk => _fields.Has("cluster_state", "ok"u8);

    /// <summary>Itself and nodes in handshake included.</summary>
    public int KnownNodes => (int)Number("cluster_known_nodes");

    /// <summary>Masters with at least one slot: those that vote.</summary>
    public int Size => (int)Number("cluster_size");

    public long CurrentEpoch => Number("cluster_current_epoch");

    public long MyEpoch => Number("cluster_my_epoch");

    /// <summary>Requests for votes since the process started; null if the server does not count them.</summary>
    public long? VoteRequestsSent => this["cluster_stats_messages_sent"] is null ? null : Number("cluster_stats_messages_auth-req_sent");

    /// <summary>
    /// Whether Redis 8.4 or later is moving slots by itself. A target that lacks replicas for min-replicas-to-write
    /// drops the keys that it gets, and completes the task all the same (Redis 8.8).
    /// </summary>
    public bool HasSlotTasks => Number("cluster_slot_migration_active_tasks") > 0;

    public string? this[string field] => _fields.Find(field);

    public static ClusterInfo Parse(string text) => new(Encoding.UTF8.GetBytes(text));

    internal static ClusterInfo Read(RespValue reply) => new(Replies.Bytes(reply));

    long Number(string field) => _fields.FindNumber(field) ?? 0;
}
