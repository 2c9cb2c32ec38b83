namespace Slotwise.Entities;

/// <summary>Who may connect to the pods. Each list has the entries of a NetworkPolicy's from.</summary>
public sealed record RedisClusterNetworkPolicy
{
    /// <summary>
    /// With false, the operator makes no NetworkPolicy, and every pod may reach the gossip port unless a policy of your
    /// own closes it. Default true.
    /// </summary>
    public bool? Enabled { get; init; }

    /// <summary>
    /// Who may reach the servers. Without the list everybody may. An empty list leaves it to your own policies.
    /// </summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<V1NetworkPolicyPeer>? Clients { get; init; }

    /// <summary>
    /// Who may reach the exporters. Without the list everybody may. An empty list leaves it to your own policies.
    /// </summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<V1NetworkPolicyPeer>? Metrics { get; init; }
}
