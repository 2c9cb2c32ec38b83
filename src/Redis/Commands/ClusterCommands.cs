namespace Slotwise.Redis;

public static class ClusterCommands
{
    static readonly RedisCommand<long>?[] Counts = new RedisCommand<long>?[SlotSet.SlotCount];

    public static RedisCommand<ClusterInfo> Info { get; } = new(ClusterInfo.Read, "CLUSTER", "INFO");

    public static RedisCommand<ClusterNodesTable> Nodes { get; } = new(reply => ClusterNodesTable.Parse(Replies.Bytes(reply).Span), "CLUSTER", "NODES");

    public static RedisCommand<NodeId> MyId { get; } = new(Replies.NodeId, "CLUSTER", "MYID");

    /// <summary>
    /// Reads all replication offsets as last received on the cluster bus; only the server's own is current. Masters
    /// that have exited are included (Redis 7.0 to Valkey 9).
    /// </summary>
    public static RedisCommand<IReadOnlyDictionary<NodeId, long>> Offsets { get; } = new(ReadOffsets, "CLUSTER", "SHARDS");

    /// <summary>
    /// Lists the peers whose bus link is still connecting. CLUSTER NODES shows such a link as connected, but the server
    /// does not read from it yet.
    /// </summary>
    public static RedisCommand<IReadOnlyList<NodeId>> PendingLinks { get; } = new(ReadPendingLinks, "CLUSTER", "LINKS");

    /// <summary>
    /// Raises the config epoch without consensus. Replies <c>BUMPED n</c>, or <c>STILL n</c> if the server alone has
    /// the highest epoch.
    /// </summary>
    public static RedisCommand<string> BumpEpoch { get; } = new(Replies.Text, "CLUSTER", "BUMPEPOCH");

    /// <summary>
    /// Starts a handshake. OK only means that the address is valid; hostnames are rejected. It also works for a server
    /// that CLUSTER FORGET has banned (Redis 7.0).
    /// </summary>
    public static RedisCommand<string> Meet(string ip, int port, int busPort) =>
        new(Replies.Status, "CLUSTER", "MEET", ip, port, busPort);

    /// <summary>Claims one or more slots. Fails for all if the server knows an owner of any (Redis 7.0).</summary>
    public static RedisCommand<string> AddSlotsRange(SlotSet slots) => OfRanges("ADDSLOTSRANGE", slots);

    /// <summary>Marks one or more slots as unassigned in this server's view (Redis 7.0).</summary>
    public static RedisCommand<string> DelSlotsRange(SlotSet slots) => OfRanges("DELSLOTSRANGE", slots);

    /// <summary>Sets the config epoch. Fails once the server knows another server or its epoch is not 0.</summary>
    public static RedisCommand<string> SetConfigEpoch(long epoch) =>
        new(Replies.Status, "CLUSTER", "SET-CONFIG-EPOCH", epoch);

    /// <summary>
    /// Makes the server a replica of a master that it knows. If the server is a master itself, it must have no slots or
    /// keys.
    /// </summary>
    public static RedisCommand<string> Replicate(NodeId master) => new(Replies.Status, "CLUSTER", "REPLICATE", master);

    /// <summary>
    /// Removes a peer and bans it for 60 s. An unknown node ID is an error, except if it is already banned (since Redis
    /// 7.2).
    /// </summary>
    public static RedisCommand<string> Forget(NodeId node) => new(Replies.Status, "CLUSTER", "FORGET", node);

    /// <summary>Starts a failover. OK only means that it has started; the replica's role shows the outcome.</summary>
    public static RedisCommand<string> Failover(FailoverMode mode) => mode switch
    {
        FailoverMode.Force => new(Replies.Status, "CLUSTER", "FAILOVER", "FORCE"),
        FailoverMode.Takeover => new(Replies.Status, "CLUSTER", "FAILOVER", "TAKEOVER"),
        _ => new(Replies.Status, "CLUSTER", "FAILOVER"),
    };

    /// <summary>The first step of a slot migration, sent to the target. Replaces an earlier importing state.</summary>
    public static RedisCommand<string> SetSlotImporting(int slot, NodeId source) =>
        new(Replies.Status, "CLUSTER", "SETSLOT", slot, "IMPORTING", source);

    /// <summary>The second step, sent to the source. Replaces an earlier migrating state.</summary>
    public static RedisCommand<string> SetSlotMigrating(int slot, NodeId target) =>
        new(Replies.Status, "CLUSTER", "SETSLOT", slot, "MIGRATING", target);

    /// <summary>Clears the importing or migrating state without changing the owner.</summary>
    public static RedisCommand<string> SetSlotStable(int slot) =>
        new(Replies.Status, "CLUSTER", "SETSLOT", slot, "STABLE");

    /// <summary>Assigns the slot. Send it to the target first, then to the source (redis #7116).</summary>
    public static RedisCommand<string> SetSlotNode(int slot, NodeId owner) =>
        new(Replies.Status, "CLUSTER", "SETSLOT", slot, "NODE", owner);

    /// <summary>Counts a slot's keys. The command is cached, as each poll may count thousands of slots.</summary>
    public static RedisCommand<long> CountKeysInSlot(int slot) => Counts[slot] ??= new(Replies.Integer, "CLUSTER", "COUNTKEYSINSLOT", slot);

    public static RedisCommand<IReadOnlyList<byte[]>> GetKeysInSlot(int slot, int count) => new(Replies.Blobs, "CLUSTER", "GETKEYSINSLOT", slot, count);

    /// <summary>Returns the first and last slot of each range as command arguments.</summary>
    internal static IEnumerable<RedisArgument> RangeBounds(SlotSet slots) =>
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

        return new(Replies.Status, ["CLUSTER", subcommand, .. RangeBounds(slots)]);
    }
}

public enum FailoverMode
{
    /// <summary>Coordinated with the master, so no write is lost.</summary>
    Handover,

    /// <summary>
    /// An election without the master. The other masters vote even if they do not consider it failed. It needs the
    /// votes of more than half of all masters with slots, counting the lost one.
    /// </summary>
    Force,

    /// <summary>Promotes the replica without the master or an election, which can leave two masters.</summary>
    Takeover,
}
