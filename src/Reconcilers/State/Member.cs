namespace Slotwise.Reconcilers.State;

/// <summary>A server that answered and proved to belong to this cluster.</summary>
public sealed record Member(PodObservation Pod, ServerObservation Server, ServerReference Reference)
{
    /// <summary>Returns a member for each pod whose server answered and proved its identity.</summary>
    public static List<Member> Of(IEnumerable<PodObservation> pods) =>
        [.. from pod in pods where pod.Server is not null select new Member(pod, pod.Server!, pod.Reference!)];

    public NodeId Id { get; } = Server.Id;

    public int Shard { get; } = Pod.Shard;

    public int Ordinal => Pod.Ordinal;

    /// <summary>The server's product and version; null if INFO does not report them.</summary>
    public ServerVersion? Version => field ??= ServerVersion.Of(Server.Info);

    /// <summary>The IP address of the server's pod.</summary>
    public string Address => Reference.Endpoint.Host;

    /// <summary>The IP that the server announces to clients and peers: its pod's, or its pod Service's.</summary>
    public string AnnouncedAddress => Server.Myself.Ip is { Length: > 0 } announced ? announced : Address;

    /// <summary>
    /// Whether the server announces this Service IP, with the bus port that it announces only once the operator has
    /// reached it through the Service.
    /// </summary>
    public bool IsAnnouncedAt(string service) =>
        AnnouncedAddress == service && Server.Myself.BusPort == ClusterPorts.ServiceBus(Server.BusPort);

    /// <summary>Whether an entry of CLUSTER NODES has the IP and bus port that this server announces.</summary>
    public bool MatchesAddress(ClusterNode line) =>
        line.Ip == AnnouncedAddress && line.BusPort == Server.Myself.BusPort;

    /// <summary>The reference by which steps identify this member.</summary>
    public MemberReference MemberRef => new(Reference, Id, Server.IsMaster);

    /// <summary>Compares by reference, as a view has exactly one member for each server.</summary>
    public bool Equals(Member? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => Id.GetHashCode();

    public override string ToString() => Pod.Name;
}

/// <summary>
/// Identifies one server and how to reach it. Steps refer to servers by this value, so a plan can be shown, compared
/// and tested without any connection.
/// </summary>
/// <param name="Pod">The pod's name, for messages.</param>
/// <param name="PodUid">The pod's uid, which the server must report before a step changes anything.</param>
/// <param name="Endpoint">The address on which the server listens for clients.</param>
public sealed record ServerReference(string Pod, string PodUid, RedisEndpoint Endpoint)
{
    public override string ToString() => Pod;
}

/// <summary>A server with its node ID. A step that depends on the ID checks that the server still has it.</summary>
/// <param name="IsMaster">Whether the server was a master when the plan was made.</param>
public sealed record MemberReference(ServerReference Server, NodeId Id, bool IsMaster = true)
{
    public override string ToString() => Server.Pod;
}

/// <summary>The target of a CLUSTER MEET: a server and its cluster bus port.</summary>
public sealed record Peer(ServerReference Server, int BusPort);
