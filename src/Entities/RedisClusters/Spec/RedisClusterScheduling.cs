namespace Slotwise.Entities;

/// <summary>Where the pods may run. Changing any field except respread replaces the pods.</summary>
public sealed record RedisClusterScheduling
{
    /// <summary>Labels that a node must carry.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? NodeSelector { get; init; }

    /// <summary>Taints of nodes that the pods tolerate.</summary>
    [MaxEntries(64)]
    public IReadOnlyList<V1Toleration>? Tolerations { get; init; }

    /// <summary>Node and pod affinity and anti-affinity, in addition to the rules from hosts and zones.</summary>
    public V1Affinity? Affinity { get; init; }

    /// <summary>Topology spread constraints, in addition to the rules from hosts and zones.</summary>
    [MaxEntries(16)]
    public IReadOnlyList<V1TopologySpreadConstraint>? TopologySpreadConstraints { get; init; }

    /// <summary>The priority class of the pods.</summary>
    [StringLength(253)]
    public string? PriorityClassName { get; init; }

    /// <summary>
    /// Whether a shard's pods run on different nodes: Preferred (if possible), Required (a pod stays Pending until a
    /// node is free) or None.
    /// </summary>
    public Spread Hosts { get; init; }

    /// <summary>
    /// Whether a shard's pods run in different zones: Preferred (if possible), Required (a pod stays Pending until a
    /// zone is free) or None. Unless this is None or you set a spread constraint for zones, all pods prefer the
    /// emptiest zone.
    /// </summary>
    public Spread Zones { get; init; }

    /// <summary>
    /// Whether the operator spreads masters across nodes and zones again when it has no other work. Masters that share
    /// a node or a zone hand over to replicas. If the cluster still could not survive the loss of any one node or zone,
    /// replicas are rescheduled.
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
