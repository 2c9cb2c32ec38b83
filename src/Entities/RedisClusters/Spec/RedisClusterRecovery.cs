namespace Slotwise.Entities;

/// <summary>How the operator recovers from lost masters or slots.</summary>
public sealed record RedisClusterRecovery
{
    /// <summary>
    /// What happens when too few masters are left to elect a replica. Auto promotes one without an election, but only
    /// with proof that the old master has terminated, or that a lost half of four or more masters has stopped taking
    /// writes. With 1 or 2 shards, this is the only kind of failover. Manual reports the problem and waits.
    /// </summary>
    public QuorumLossPolicy QuorumLoss { get; init; }

    /// <summary>
    /// What happens to slots when every copy of their keys is lost. Manual reports it and waits, so that you can
    /// recover the volumes. Reassign serves the slots again, empty. Without storage, nothing can be recovered, so the
    /// slots are always reassigned.
    /// </summary>
    public LostSlotsPolicy LostSlots { get; init; }

    /// <summary>
    /// How a master is replaced when its node loses power or network. Standard, the default, waits for
    /// cluster-node-timeout. Fast promotes a replica within 5 s, and a partitioned master stops taking writes within 3
    /// s. But with Fast, a master that loses its last replica refuses writes until the operator reacts. A change
    /// restarts no pod.
    /// </summary>
    public NodeLossPolicy? NodeLoss { get; init; }
}

/// <summary>How a master on a lost node is replaced.</summary>
public enum NodeLossPolicy
{
    Standard,
    Fast,
}

/// <summary>Who acts when there is no majority of masters.</summary>
public enum QuorumLossPolicy
{
    Auto,
    Manual,
}

/// <summary>What happens to slots whose keys are lost.</summary>
public enum LostSlotsPolicy
{
    Manual,
    Reassign,
}
