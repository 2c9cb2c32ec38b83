namespace Slotwise.Entities;

/// <summary>The peers that may connect to the pods. Each list has the format of a NetworkPolicy's from field.</summary>
public sealed record RedisClusterNetworkPolicy
{
    /// <summary>
    /// Whether the operator creates a NetworkPolicy. Defaults to true. If false, every pod can reach the cluster bus
    /// port unless your own policy blocks it.
    /// </summary>
    public bool? Enabled { get; init; }

    /// <summary>
    /// The peers that may connect to the servers. If unset, all may. An empty list leaves it to your own policies.
    /// </summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<V1NetworkPolicyPeer>? Clients { get; init; }

    /// <summary>
    /// The peers that may connect to the exporters. If unset, all may. An empty list leaves it to your own policies.
    /// </summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<V1NetworkPolicyPeer>? Metrics { get; init; }
}
