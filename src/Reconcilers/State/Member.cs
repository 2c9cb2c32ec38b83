namespace Slotwise.Reconcilers.State;

/// <summary>A server that answered and proved to belong to this cluster.</summary>
/// <param name="Pod">Its pod.</param>
/// <param name="Server">What it said.</param>
/// <param name="Reference">How to reach it.</param>
public sealed record Member(PodObservation Pod, ServerObservation Server, ServerReference Reference)
{
    /// <summary>The pods whose servers answered and proved to belong to this cluster.</summary>
    public static List<Member> Of(IEnumerable<PodObservation> pods) =>
        [.. from pod in pods where pod.Server is not null select new Member(pod, pod.Server!, pod.Reference!)];

    public NodeId Id { get; } = Server.Id;

    public int Shard { get; } = Pod.Shard;

    public int Ordinal => Pod.Ordinal;

    /// <summary>Null if the server does not tell.</summary>
    public ServerVersion? Version => field ??= ServerVersion.Of(Server.Info);

    /// <summary>The address of its pod.</summary>
    public string Address => Reference.Endpoint.Host;

    /// <summary>The address that it tells clients and other nodes: that of its pod, or of its pod's Service.</summary>
    public string AnnouncedAddress => Server.Myself.Ip is { Length: > 0 } announced ? announced : Address;

    /// <summary>Whether it announces this Service, and the operator has reached this process there.</summary>
    public bool IsSettledAt(string service) =>
        AnnouncedAddress == service && Server.Myself.BusPort == ClusterPorts.ServiceBus(Server.BusPort);

    /// <summary>Whether its line in the table of another node has the address and bus port that it announces.</summary>
    public bool IsAt(ClusterNode line) => line.Ip == AnnouncedAddress && line.BusPort == Server.Myself.BusPort;

    /// <summary>How a step refers to it.</summary>
    public NodeReference Node => new(Reference, Id, Server.IsMaster);

    /// <summary>A view has exactly one member for each server.</summary>
    public bool Equals(Member? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => Id.GetHashCode();

    public override string ToString() => Pod.Name;
}

/// <summary>
/// How to reach one server process. Steps name servers in this way, so a plan can be shown, compared and tested without
/// any connection.
/// </summary>
/// <param name="Pod">The pod's name, for messages.</param>
/// <param name="PodUid">The pod's uid, which the server must prove before anything is changed.</param>
/// <param name="Endpoint">Where it listens for clients.</param>
public sealed record ServerReference(string Pod, string PodUid, RedisEndpoint Endpoint)
{
    public override string ToString() => Pod;
}

/// <summary>A member in a step that depends on its node id: the step checks that the server still has it.</summary>
/// <param name="Server">The server.</param>
/// <param name="Id">Its node id.</param>
/// <param name="IsMaster">Whether it was a master when the plan was made.</param>
public sealed record NodeReference(ServerReference Server, NodeId Id, bool IsMaster = true)
{
    public override string ToString() => Server.Pod;
}

/// <summary>A server that another one is to meet.</summary>
/// <param name="Server">The server.</param>
/// <param name="BusPort">Its port for gossip.</param>
public sealed record Peer(ServerReference Server, int BusPort);
