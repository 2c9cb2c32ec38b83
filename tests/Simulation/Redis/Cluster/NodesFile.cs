using System.Collections.Immutable;
using System.Globalization;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Bus;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Redis.Cluster;

/// <summary>What nodes.conf holds.</summary>
public sealed class NodesFile
{
    /// <summary>Its name on the volume.</summary>
    public const string Name = "nodes.conf";

    readonly ImmutableSortedDictionary<int, KnownNode> _migrating;
    readonly ImmutableSortedDictionary<int, KnownNode> _importing;

    NodesFile(
        IReadOnlyList<SavedNode> nodes,
        long currentEpoch,
        long lastVoteEpoch,
        ImmutableSortedDictionary<int, KnownNode> migrating,
        ImmutableSortedDictionary<int, KnownNode> importing)
    {
        Nodes = nodes;
        CurrentEpoch = currentEpoch;
        LastVoteEpoch = lastVoteEpoch;
        _migrating = migrating;
        _importing = importing;
    }

    /// <summary>The id under which a server starts that finds it.</summary>
    public NodeId MyId => Me.Id;

    /// <summary>Whether it says that its server is a master.</summary>
    public bool IsMaster => Me.Flags.HasFlag(NodeFlags.Master);

    /// <summary>The slots of its server, if that is a master.</summary>
    public SlotSet Slots => Me.Slots;

    /// <summary>Whom its server follows.</summary>
    public NodeId? MasterId => Me.Master;

    internal IReadOnlyList<SavedNode> Nodes { get; }

    internal long CurrentEpoch { get; }

    internal long LastVoteEpoch { get; }

    internal IEnumerable<OpenSlot> Migrating => _migrating.Select(open => new OpenSlot(open.Key, open.Value.Id));

    internal IEnumerable<OpenSlot> Importing => _importing.Select(open => new OpenSlot(open.Key, open.Value.Id));

    SavedNode Me => Nodes.First(node => node.Flags.HasFlag(NodeFlags.Myself));

    /// <summary>The same of a server that is to follow another one of those that it knows.</summary>
    public NodesFile SteppedDown(NodeId owner)
    {
        var nodes = Nodes.Select(node => node switch
        {
            { Id: var id } when id == owner => node with { Flags = (node.Flags & ~NodeFlags.Replica) | NodeFlags.Master, Master = null },
            _ when node.Flags.HasFlag(NodeFlags.Myself) => node with { Flags = (node.Flags & ~NodeFlags.Master) | NodeFlags.Replica, Master = owner, Slots = SlotSet.Empty },
            _ => node,
        });
        return new NodesFile([.. nodes], CurrentEpoch, LastVoteEpoch, _migrating.Clear(), _importing.Clear());
    }

    /// <summary>The table that this server had before it met any other.</summary>
    public NodesFile BeforeJoining() => new(
        [Me with { Flags = NodeFlags.Myself | NodeFlags.Master, Master = null, ConfigEpoch = 0 }],
        currentEpoch: 0,
        lastVoteEpoch: 0,
        _migrating,
        _importing);

    /// <summary>The same table for a server that has raised its epoch.</summary>
    public NodesFile WithMyEpoch(long epoch) => new(
        [.. Nodes.Select(node => node == Me ? node with { ConfigEpoch = epoch } : node)],
        epoch,
        LastVoteEpoch,
        _migrating,
        _importing);

    /// <summary>The same table for a server with another id.</summary>
    public NodesFile WithMyId(NodeId id) => With(node => node with
    {
        Id = node.Id == MyId ? id : node.Id,
        Master = node.Master == MyId ? id : node.Master,
    });

    /// <summary>The same table without the addresses of other nodes, and without names outside this domain.</summary>
    public NodesFile WithoutAddresses(string domain) => With(node => node.Id == MyId ? node : node with
    {
        Ip = "",
        Port = 0,
        BusPort = 0,
        Flags = node.Flags | NodeFlags.NoAddress,
        Hostname = node.Hostname.EndsWith(domain, StringComparison.Ordinal) ? node.Hostname : "",
    });

    NodesFile With(Func<SavedNode, SavedNode> change) =>
        new([.. Nodes.Select(change)], CurrentEpoch, LastVoteEpoch, _migrating, _importing);

    /// <summary>What a volume has; null where it has none.</summary>
    public static NodesFile? Read(Volume volume) => volume.Read(Name) as NodesFile;

    /// <summary>Reads what Redis writes.</summary>
    public static NodesFile Parse(string text)
    {
        var table = ClusterNodesTable.Parse(text);
        var epochs = text.Split('\n').Select(line => line.Split(' ')).Single(words => words[0] == "vars");
        return new NodesFile(
            [.. table.Nodes.Select(node => SavedNode.Of(table, node))],
            long.Parse(epochs[2], CultureInfo.InvariantCulture),
            long.Parse(epochs[4], CultureInfo.InvariantCulture),
            PeersOf(table.Myself!.Migrating),
            PeersOf(table.Myself!.Importing));
    }

    internal static NodesFile Of(ClusterMember member, ImmutableSortedDictionary<int, KnownNode> migrating, ImmutableSortedDictionary<int, KnownNode> importing)
    {
        var nodes = new List<SavedNode>(member.Nodes.Count);
        foreach (var node in member.Nodes)
        {
            if (!node.IsInHandshake)
            {
                nodes.Add(new SavedNode(
                    node.Id,
                    node.Ip,
                    node.Port,
                    node.BusPort,
                    node.Hostname,
                    node.Flags & ~NodeFlags.Meet,
                    node.Master?.Id,
                    node.ShardId,
                    node.PingSent is not null,
                    node.PongReceived is not null,
                    node.ConfigEpoch,
                    node.Slots));
            }
        }

        return new NodesFile(nodes, member.CurrentEpoch, member.LastVoteEpoch, migrating, importing);
    }

    static ImmutableSortedDictionary<int, KnownNode> PeersOf(IReadOnlyList<OpenSlot> slots) =>
        slots.ToImmutableSortedDictionary(open => open.Slot, open => new KnownNode(open.Peer, NodeFlags.None, TimeSpan.Zero));

    internal sealed record SavedNode(
        NodeId Id,
        string Ip,
        int Port,
        int BusPort,
        string Hostname,
        NodeFlags Flags,
        NodeId? Master,
        NodeId ShardId,
        bool WasPinged,
        bool WasHeard,
        long ConfigEpoch,
        SlotSet Slots)
    {
        /// <summary>A line of the file.</summary>
        public static SavedNode Of(ClusterNodesTable table, ClusterNode node) => new(
            node.Id,
            node.Ip,
            node.Port,
            node.BusPort,
            node.Hostname,
            Enum.Parse<NodeFlags>(node.Flags.ToString()),
            node.MasterId,
            node.MasterId ?? node.Id,
            node.PingSentMs > 0,
            table.PongReceivedMs(node) > 0,
            node.ConfigEpoch,
            node.Slots);
    }
}
