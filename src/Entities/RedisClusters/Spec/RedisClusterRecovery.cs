namespace Slotwise.Entities;

/// <summary>What the operator may do by itself when masters or slots are lost.</summary>
public sealed record RedisClusterRecovery
{
    /// <summary>
    /// When so many masters are gone that no vote is possible. Auto promotes a replica without a vote, only once it is
    /// proven that the old master has ended, or that a lost half of four or more masters has stopped its writes;
    /// with 1 or 2 shards this is the only failover there is. Manual reports it and waits.
    /// </summary>
    public QuorumLossPolicy QuorumLoss { get; init; }

    /// <summary>
    /// When slots are lost, because every copy of their keys is gone. Manual reports it and waits, so that the volumes may be brought back.
    /// Reassign serves the slots again, empty. Without storage nothing can be brought back, and they are served again in any case.
    /// </summary>
    public LostSlotsPolicy LostSlots { get; init; }

    /// <summary>
    /// When a master's node loses power or its network. Standard, the default, waits for cluster-node-timeout. Fast
    /// promotes a replica within 5 s, and a cut-off master stops taking writes within 3 s. The price of Fast: a master
    /// that loses its last replica refuses writes until the operator reacts. A change restarts no pod.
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

/// <summary>What is done about slots whose keys are gone.</summary>
public enum LostSlotsPolicy
{
    Manual,
    Reassign,
}
