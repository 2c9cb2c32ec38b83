namespace Slotwise.Redis;

public static class ClusterCommands
{
    static readonly RedisCommand<long>?[] Counts = new RedisCommand<long>?[SlotSet.SlotCount];

    public static RedisCommand<ClusterInfo> Info { get; } = new(ClusterInfo.Read, "CLUSTER", "INFO");

    public static RedisCommand<ClusterNodesTable> Nodes { get; } = new(reply => ClusterNodesTable.Parse(Replies.Bytes(reply).Span), "CLUSTER", "NODES");

    public static RedisCommand<NodeId> MyId { get; } = new(Replies.NodeId, "CLUSTER", "MYID");

    /// <summary>
    /// As last heard on the bus, its own up to date. Masters that have ended are included (Redis 7.0 to Valkey 9).
    /// </summary>
    public static RedisCommand<IReadOnlyDictionary<NodeId, long>> Offsets { get; } = new(ReadOffsets, "CLUSTER", "SHARDS");

    /// <summary>
    /// The nodes to which a bus link is still connecting. CLUSTER NODES calls such a link connected, but the server
    /// does not read from it yet.
    /// </summary>
    public static RedisCommand<IReadOnlyList<NodeId>> PendingLinks { get; } = new(ReadPendingLinks, "CLUSTER", "LINKS");

    /// <summary>Without consensus. <c>BUMPED n</c>, or <c>STILL n</c> if it alone has the highest epoch.</summary>
    public static RedisCommand<string> BumpEpoch { get; } = new(Replies.Text, "CLUSTER", "BUMPEPOCH");

    /// <summary>
    /// OK says only that the address was understood; host names are refused. A node that was forgotten is met in spite
    /// of its ban (Redis 7.0).
    /// </summary>
    public static RedisCommand<string> Meet(string ip, int port, int busPort) => new(Replies.Done, "CLUSTER", "MEET", ip, port, busPort);

    /// <summary>At least one slot. All are refused if one has an owner in this node's view (Redis 7.0).</summary>
    public static RedisCommand<string> AddSlotsRange(SlotSet slots) => OfRanges("ADDSLOTSRANGE", slots);

    /// <summary>At least one slot, which then has no owner in this node's view (Redis 7.0).</summary>
    public static RedisCommand<string> DelSlotsRange(SlotSet slots) => OfRanges("DELSLOTSRANGE", slots);

    /// <summary>Refused once the node knows another node or its epoch is not 0.</summary>
    public static RedisCommand<string> SetConfigEpoch(long epoch) => new(Replies.Done, "CLUSTER", "SET-CONFIG-EPOCH", epoch);

    /// <summary>A master must have neither slots nor keys; the target must be known.</summary>
    public static RedisCommand<string> Replicate(NodeId master) => new(Replies.Done, "CLUSTER", "REPLICATE", master);

    /// <summary>
    /// Also bans the node for 60 s. An unknown one is an error; since Redis 7.2 not if it is banned already.
    /// </summary>
    public static RedisCommand<string> Forget(NodeId node) => new(Replies.Done, "CLUSTER", "FORGET", node);

    /// <summary>OK means begun; the replica's role shows the outcome.</summary>
    public static RedisCommand<string> Failover(FailoverMode mode) => mode switch
    {
        FailoverMode.Force => new(Replies.Done, "CLUSTER", "FAILOVER", "FORCE"),
        FailoverMode.Takeover => new(Replies.Done, "CLUSTER", "FAILOVER", "TAKEOVER"),
        _ => new(Replies.Done, "CLUSTER", "FAILOVER"),
    };

    /// <summary>To the target, first of all. Replaces an earlier mark.</summary>
    public static RedisCommand<string> SetSlotImporting(int slot, NodeId source) => new(Replies.Done, "CLUSTER", "SETSLOT", slot, "IMPORTING", source);

    /// <summary>To the source, after the target imports. Replaces an earlier mark.</summary>
    public static RedisCommand<string> SetSlotMigrating(int slot, NodeId target) => new(Replies.Done, "CLUSTER", "SETSLOT", slot, "MIGRATING", target);

    /// <summary>Ends importing and migrating without a change of owner.</summary>
    public static RedisCommand<string> SetSlotStable(int slot) => new(Replies.Done, "CLUSTER", "SETSLOT", slot, "STABLE");

    /// <summary>To the target first, then to the source (redis #7116).</summary>
    public static RedisCommand<string> SetSlotNode(int slot, NodeId owner) => new(Replies.Done, "CLUSTER", "SETSLOT", slot, "NODE", owner);

    /// <summary>Made once for each slot, because thousands may be counted at every look.</summary>
    public static RedisCommand<long> CountKeysInSlot(int slot) => Counts[slot] ??= new(Replies.Integer, "CLUSTER", "COUNTKEYSINSLOT", slot);

    public static RedisCommand<IReadOnlyList<byte[]>> GetKeysInSlot(int slot, int count) => new(Replies.Blobs, "CLUSTER", "GETKEYSINSLOT", slot, count);

    /// <summary>The first and the last slot of each range in turn.</summary>
    internal static IEnumerable<RedisArgument> Ends(SlotSet slots) =>
        slots.Ranges.SelectMany(range => new RedisArgument[] { range.First, range.Last });

    static SortedDictionary<NodeId, long> ReadOffsets(RespValue shards)
    {
        var offsets = new SortedDictionary<NodeId, long>();
        foreach (var shard in shards.Items)
        {
            foreach (var node in Replies.Find(shard, "nodes").Items)
            {
                offsets[Replies.NodeId(Replies.Find(node, "id"))] = Replies.Integer(Replies.Find(node, "replication-offset"));
            }
        }

        return offsets;
    }

    static List<NodeId> ReadPendingLinks(RespValue links) =>
    [
        .. from link in links.Items.ToArray()
           where Replies.Text(Replies.Find(link, "direction")) == "to"
           where !Replies.Text(Replies.Find(link, "events")).Contains('r', StringComparison.Ordinal)
           select Replies.NodeId(Replies.Find(link, "node")),
    ];

    static RedisCommand<string> OfRanges(string subcommand, SlotSet slots)
    {
        if (slots.IsEmpty)
        {
            throw new ArgumentException($"CLUSTER {subcommand} needs at least one slot.", nameof(slots));
        }

        return new(Replies.Done, ["CLUSTER", subcommand, .. Ends(slots)]);
    }
}

public enum FailoverMode
{
    /// <summary>With the master's help, without losing a write.</summary>
    Handover,

    /// <summary>
    /// Without the master, by the votes of the other masters. They vote even if they do not take the master for failed.
    /// It needs more than half of all masters with slots, the lost one included.
    /// </summary>
    Force,

    /// <summary>Without the master and without votes: two masters are possible.</summary>
    Takeover,
}
