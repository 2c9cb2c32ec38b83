namespace Slotwise.Redis;

/// <summary>The whole cluster as one node sees it, in the order of CLUSTER NODES.</summary>
public sealed class ClusterNodesTable
{
    readonly Dictionary<NodeId, int> _places;
    readonly IReadOnlyList<long>? _pongs;

    /// <summary>The line of <see cref="Common"/> in whose place <see cref="Myself"/> stands.</summary>
    readonly ClusterNode? _replaced;

    /// <summary>Of two nodes with the same id the first counts.</summary>
    /// <param name="pongs">The <see cref="PongReceivedMs"/> of each node.</param>
    public ClusterNodesTable(IReadOnlyList<ClusterNode> nodes, IReadOnlyList<long>? pongs = null)
    {
        Common = this;
        Nodes = nodes;
        Myself = nodes.FirstOrDefault(node => node.IsMyself);
        _pongs = pongs;
        _places = new Dictionary<NodeId, int>(nodes.Count);
        for (var place = 0; place < nodes.Count; place++)
        {
            _places.TryAdd(nodes[place].Id, place);
        }
    }

    ClusterNodesTable(ClusterNodesTable common, ClusterNode own)
    {
        Common = common;
        Myself = own with { Flags = own.Flags | ClusterNodeFlags.Myself };
        _pongs = common._pongs;
        _places = common._places;
        _replaced = own;
    }

    /// <summary>Those in handshake included.</summary>
    public IReadOnlyList<ClusterNode> Nodes => field ??= [.. Common.Nodes.Select(MarkMyself)];

    /// <summary>The table from which <see cref="AsSeenBy"/> made this one; else this one.</summary>
    public ClusterNodesTable Common { get; }

    /// <summary>The node that was asked; null if the text has no line for it.</summary>
    public ClusterNode? Myself { get; }

    public SlotSet CoveredSlots => field ??= SlotSet.UnionOf(Common.Nodes.Select(node => node.Slots));

    public ClusterNode? Find(NodeId id) =>
        _places.TryGetValue(id, out var place) ? MarkMyself(Common.Nodes[place]) : null;

    /// <summary>When the server last heard of one of its nodes, in its Unix milliseconds; 0 if never.</summary>
    public long PongReceivedMs(ClusterNode node) => _pongs?[_places[node.Id]] ?? 0;

    /// <summary>For a table without <see cref="Myself"/>: the same lines, as one of its nodes gives them.</summary>
    public ClusterNodesTable AsSeenBy(ClusterNode own) => new(this, own);

    /// <summary>The agreement that <c>redis-cli --cluster check</c> asks for; open slots do not count.</summary>
    public bool AgreesOnSlotsWith(ClusterNodesTable other)
    {
        return OwnsNothingElse(this, other) && OwnsNothingElse(other, this);

        static bool OwnsNothingElse(ClusterNodesTable left, ClusterNodesTable right) =>
            left.Nodes.All(node => node.Slots.IsEmpty || node.Slots == right.Find(node.Id)?.Slots);
    }

    /// <summary>Also reads a nodes.conf; lines that describe no node are left out.</summary>
    public static ClusterNodesTable Parse(ReadOnlySpan<byte> utf8) => ClusterNodesParser.Parse(utf8);

    public static ClusterNodesTable Parse(string text) => ClusterNodesParser.Parse(Encoding.UTF8.GetBytes(text));

    ClusterNode MarkMyself(ClusterNode node) => ReferenceEquals(node, _replaced) ? Myself! : node;
}
