namespace Slotwise.Redis;

/// <summary>One server's view of the cluster, in the order of CLUSTER NODES.</summary>
public sealed class ClusterNodesTable
{
    readonly Dictionary<NodeId, int> _indexes;
    readonly IReadOnlyList<long>? _pongs;

    /// <summary>The queried server's line in the shared table, which lacks the <c>myself</c> flag.</summary>
    readonly ClusterNode? _replaced;

    /// <summary>If two lines have the same node ID, lookups return the first.</summary>
    /// <param name="pongs">The <see cref="PongReceivedMs"/> of each node.</param>
    public ClusterNodesTable(IReadOnlyList<ClusterNode> nodes, IReadOnlyList<long>? pongs = null)
    {
        Common = this;
        Nodes = nodes;
        Myself = nodes.FirstOrDefault(node => node.IsMyself);
        _pongs = pongs;
        _indexes = new Dictionary<NodeId, int>(nodes.Count);
        for (var index = 0; index < nodes.Count; index++)
        {
            _indexes.TryAdd(nodes[index].Id, index);
        }
    }

    ClusterNodesTable(ClusterNodesTable common, ClusterNode own)
    {
        Common = common;
        Myself = own with { Flags = own.Flags | ClusterNodeFlags.Myself };
        _pongs = common._pongs;
        _indexes = common._indexes;
        _replaced = own;
    }

    /// <summary>All servers, including those in handshake.</summary>
    public IReadOnlyList<ClusterNode> Nodes => field ??= [.. Common.Nodes.Select(MarkMyself)];

    /// <summary>The table, shared by several servers, from which this one was derived; else this one.</summary>
    public ClusterNodesTable Common { get; }

    /// <summary>The queried server; null if the text has no line for it.</summary>
    public ClusterNode? Myself { get; }

    public SlotSet CoveredSlots => field ??= SlotSet.UnionOf(Common.Nodes.Select(node => node.Slots));

    public ClusterNode? Find(NodeId id) =>
        _indexes.TryGetValue(id, out var index) ? MarkMyself(Common.Nodes[index]) : null;

    /// <summary>When the queried server last got a pong from a peer, in its Unix milliseconds; 0 if never.</summary>
    public long PongReceivedMs(ClusterNode node) => _pongs?[_indexes[node.Id]] ?? 0;

    /// <summary>Derives one server's view from this shared table, flagging the given line as <c>myself</c>.</summary>
    public ClusterNodesTable AsSeenBy(ClusterNode own) => new(this, own);

    /// <summary>Compares slot owners as <c>redis-cli --cluster check</c> does, ignoring open slots.</summary>
    public bool AgreesOnSlotsWith(ClusterNodesTable other)
    {
        return OwnsNothingElse(this, other) && OwnsNothingElse(other, this);

        static bool OwnsNothingElse(ClusterNodesTable left, ClusterNodesTable right) =>
            left.Nodes.All(node => node.Slots.IsEmpty || node.Slots == right.Find(node.Id)?.Slots);
    }

    /// <summary>Parses CLUSTER NODES or a nodes.conf. Lines that describe no server are skipped.</summary>
    public static ClusterNodesTable Parse(ReadOnlySpan<byte> utf8) => ClusterNodesParser.Parse(utf8);

    public static ClusterNodesTable Parse(string text) => ClusterNodesParser.Parse(Encoding.UTF8.GetBytes(text));

    ClusterNode MarkMyself(ClusterNode node) => ReferenceEquals(node, _replaced) ? Myself! : node;
}
