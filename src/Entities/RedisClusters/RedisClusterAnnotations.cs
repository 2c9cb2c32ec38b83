namespace Slotwise.Entities;

/// <summary>Annotations with which a user tells the operator what a spec is not for: a decision about one situation.</summary>
public static class RedisClusterAnnotations
{
    /// <summary><c>true</c> lets slots move to servers that are too small for them: these will evict keys or refuse writes.</summary>
    public const string AllowEviction = "slotwise.dev/allow-eviction";

    /// <summary>With <c>rebalance.mode: Manual</c>, the id of the plan that may be carried out; it approves no other one.</summary>
    public const string ApproveRebalance = "slotwise.dev/approve-rebalance";

    /// <summary>The word from the condition Following lets the follower replace the cluster's keys, once.</summary>
    public const string ReplaceKeys = "slotwise.dev/replace-keys";

    /// <summary>Ids of backups, with commas, that retention is to hold no more.</summary>
    public const string ReleaseBackups = "slotwise.dev/release-backups";

    /// <summary>The word from the condition ReadOnly opens a cluster that a switch-over has closed.</summary>
    public const string Reopen = "slotwise.dev/reopen";

    /// <summary>Any new value has every pod replaced, one shard at a time: <c>kubectl annotate rdc orders --overwrite slotwise.dev/restart="$(date)"</c>.</summary>
    public const string Restart = "slotwise.dev/restart";
}
