namespace Slotwise.Redis;

/// <summary>One line of CLUSTER NODES: the queried server's view of one server.</summary>
public sealed record ClusterNode
{
    /// <summary>The node ID. During the handshake it is random and temporary.</summary>
    public required NodeId Id { get; init; }

    /// <summary>Empty if unknown, as for a server that never joined a cluster.</summary>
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

    /// <summary>When the unanswered ping was sent, in the server's Unix milliseconds; 0 if there is none.</summary>
    public long PingSentMs { get; init; }

    /// <summary>For a replica, this is its master's epoch.</summary>
    public long ConfigEpoch { get; init; }

    /// <summary>Whether the cluster bus link is connected; always true for the queried server itself.</summary>
    public bool IsLinkUp { get; init; }

    public SlotSet Slots { get; init; } = SlotSet.Empty;

    /// <summary>The outgoing slots. Only the queried server's own line has them.</summary>
    public IReadOnlyList<OpenSlot> Migrating { get; init; } = [];

    /// <summary>The incoming slots. Only the queried server's own line has them.</summary>
    public IReadOnlyList<OpenSlot> Importing { get; init; } = [];

    public bool IsMyself => Has(ClusterNodeFlags.Myself);

    public bool IsMaster => Has(ClusterNodeFlags.Master);

    public bool IsReplica => Has(ClusterNodeFlags.Replica);

    /// <summary>A majority of the masters declared it failed (<c>fail</c>).</summary>
    public bool HasFailed => Has(ClusterNodeFlags.Failed);

    /// <summary>The queried server cannot reach it (<c>fail?</c>).</summary>
    public bool IsPossiblyFailing => Has(ClusterNodeFlags.PossiblyFailing);

    public bool IsInHandshake => Has(ClusterNodeFlags.Handshake);

    public bool HasNoAddress => Has(ClusterNodeFlags.NoAddress);

    /// <summary>How long the observer's ping to this server has gone unanswered; zero unless it is suspected.</summary>
    public TimeSpan PingAgeAt(RedisInfo observer) => PingSentMs > 0 && (IsPossiblyFailing || HasFailed)
        ? TimeSpan.FromMilliseconds(observer.ClockMilliseconds - PingSentMs ?? 0)
        : TimeSpan.Zero;

    bool Has(ClusterNodeFlags flag) => (Flags & flag) != 0;
}

/// <summary>A slot that is migrating to or importing from the peer, as the queried server sees it.</summary>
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

    /// <summary>The handshake after CLUSTER MEET is not complete.</summary>
    Handshake = 32,
    NoAddress = 64,

    /// <summary>A replica that does not start automatic failovers.</summary>
    NoFailover = 128,
}
