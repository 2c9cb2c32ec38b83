namespace Slotwise.Redis;

/// <summary>One line of CLUSTER NODES: what the node that was asked believes about one node.</summary>
public sealed record ClusterNode
{
    /// <summary>In handshake a random one that the node loses again.</summary>
    public required NodeId Id { get; init; }

    /// <summary>Empty if unknown, as for a node that never joined.</summary>
    public string Ip { get; init; } = "";

    /// <summary>0 if unknown; the TLS port if asked over TLS.</summary>
    public int Port { get; init; }

    /// <summary>0 if unknown.</summary>
    public int BusPort { get; init; }

    /// <summary>Empty if none is announced (Redis 7.0).</summary>
    public string Hostname { get; init; } = "";

    public ClusterNodeFlags Flags { get; init; }

    /// <summary>Null on a master, or if unknown.</summary>
    public NodeId? MasterId { get; init; }

    /// <summary>Unix milliseconds of the server; 0 if no ping is unanswered.</summary>
    public long PingSentMs { get; init; }

    /// <summary>For a replica its master's.</summary>
    public long ConfigEpoch { get; init; }

    /// <summary>On the cluster bus; always true for myself.</summary>
    public bool IsLinkUp { get; init; }

    public SlotSet Slots { get; init; } = SlotSet.Empty;

    /// <summary>Slots that leave; known only of the node that was asked.</summary>
    public IReadOnlyList<OpenSlot> Migrating { get; init; } = [];

    /// <summary>Slots that arrive; known only of the node that was asked.</summary>
    public IReadOnlyList<OpenSlot> Importing { get; init; } = [];

    public bool IsMyself => Has(ClusterNodeFlags.Myself);

    public bool IsMaster => Has(ClusterNodeFlags.Master);

    public bool IsReplica => Has(ClusterNodeFlags.Replica);

    /// <summary>A majority of the masters declared it failed (<c>fail</c>).</summary>
    public bool HasFailed => Has(ClusterNodeFlags.Failed);

    /// <summary>The node that was asked cannot reach it (<c>fail?</c>).</summary>
    public bool IsPossiblyFailing => Has(ClusterNodeFlags.PossiblyFailing);

    public bool IsInHandshake => Has(ClusterNodeFlags.Handshake);

    public bool HasNoAddress => Has(ClusterNodeFlags.NoAddress);

    bool Has(ClusterNodeFlags flag) => (Flags & flag) != 0;
}

/// <summary>A slot on its way to or from the peer, as the node that was asked sees it.</summary>
public readonly record struct OpenSlot(int Slot, NodeId Peer);

[Flags]
public enum ClusterNodeFlags
{
    None = 0,
    Myself = 1,
    Master = 2,
    Replica = 4,
    PossiblyFailing = 8,
    Failed = 16,

    /// <summary>Met, but has not proved itself yet.</summary>
    Handshake = 32,
    NoAddress = 64,

    /// <summary>A replica that does not try to replace its master.</summary>
    NoFailover = 128,
}
