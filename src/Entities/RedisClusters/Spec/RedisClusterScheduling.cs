namespace Slotwise.Entities;

/// <summary>Where the pods may run. A change replaces the pods, except one of respread.</summary>
public sealed record RedisClusterScheduling
{
    /// <summary>Labels that a node must carry.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? NodeSelector { get; init; }

    /// <summary>Taints of nodes that the pods tolerate.</summary>
    [MaxEntries(64)]
    public IReadOnlyList<V1Toleration>? Tolerations { get; init; }

    /// <summary>Affinity and anti-affinity to nodes and pods, beside what the fields hosts and zones ask for.</summary>
    public V1Affinity? Affinity { get; init; }

    /// <summary>Topology spread constraints, beside what the fields hosts and zones ask for.</summary>
    [MaxEntries(16)]
    public IReadOnlyList<V1TopologySpreadConstraint>? TopologySpreadConstraints { get; init; }

    /// <summary>The priority class of the pods.</summary>
    [StringLength(253)]
    public string? PriorityClassName { get; init; }

    /// <summary>
    /// Whether pods of one shard are kept on different nodes: if possible, always (a pod waits until a node is free),
    /// or not.
    /// </summary>
    public Spread Hosts { get; init; }

    /// <summary>
    /// Whether pods of one shard are kept in different zones: if possible, always (a pod waits until a zone is free),
    /// or not. Unless this is None or you give a spread constraint for zones, all pods prefer the emptiest zone.
    /// </summary>
    public Spread Zones { get; init; }

    /// <summary>
    /// Whether the cluster is spread again when nothing else is to be done. Masters that share a node or a zone hand
    /// over. If that cannot make the cluster survive the loss of any node or zone, replicas move.
    /// </summary>
    public bool Respread { get; set; } = true;
}

/// <summary>How strictly pods are kept apart.</summary>
public enum Spread
{
    Preferred,
    Required,
    None,
}
