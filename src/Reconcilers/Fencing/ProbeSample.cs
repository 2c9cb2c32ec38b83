using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>The result of the last probe of one server. Values that it reports are from its last reply.</summary>
public sealed record ProbeSample(ServerReference Server)
{
    public Reachability Reachability { get; init; }

    /// <summary>
    /// Whether any probe since the server's last answer reached its node, but got no reply or an error.
    /// </summary>
    public bool WasBusy { get; init; }

    /// <summary>
    /// Whether the last reply is recent enough to prove the server reachable after any outage detected so far.
    /// </summary>
    public bool IsFresh { get; init; }

    public NodeId Id { get; init; }

    public RedisInfo Info { get; init; } = RedisInfo.Parse("");

    /// <summary>The server's min-replicas-to-write; null before the first reply.</summary>
    public int? MinReplicas { get; init; }

    /// <summary>
    /// Whether the server can be fenced (made to reject writes without a replica): it has the timing directives, and
    /// the operator has the ACL permissions.
    /// </summary>
    public bool IsPrepared { get; init; }

    /// <summary>Whether the pod is terminating, or the server has cluster-replica-no-failover set.</summary>
    public bool IsIneligible { get; init; }

    /// <summary>
    /// How long the server's replication offset has been unchanged, which reveals a master's missed ping.
    /// </summary>
    public TimeSpan OffsetUnchangedFor { get; init; }

    /// <summary>The longest time from a replica's last ACK to the last write that this master accepts.</summary>
    public TimeSpan FenceClosesWithin { get; init; } = Fence.StopsUnmeasuredWithin;

    public bool Answers => Reachability == Reachability.Answers;

    public override string ToString() => Server.Pod;
}

public enum Reachability
{
    NotProbed,
    Answers,

    /// <summary>The connection broke, was refused or timed out.</summary>
    Unresponsive,

    /// <summary>The node is reachable, but the server does not reply, or replies with an error.</summary>
    Busy,

    /// <summary>The node is unreachable: it neither accepts nor refuses connections.</summary>
    NodeUnreachable,
}
