using Slotwise.Kubernetes.Stored;

namespace Slotwise.Entities;

/// <summary>Annotations for a user's one-time decisions, which do not belong in the spec.</summary>
public static class RedisClusterAnnotations
{
    /// <summary>
    /// <c>true</c> lets slots move to servers that are too small, and so will evict keys or refuse writes.
    /// </summary>
    public static readonly Annotation<bool> AllowEviction = new(
        "slotwise.dev/allow-eviction",
        StoredOn.RedisCluster,
        Lasts.UntilUserRemoves,
        new(text => text == "true", isAllowed => isAllowed ? "true" : null));

    /// <summary>With <c>rebalance.mode: Manual</c>, the ID of the one plan that the user approves.</summary>
    public static readonly Annotation<string> ApproveRebalance =
        new("slotwise.dev/approve-rebalance", StoredOn.RedisCluster, Lasts.UntilUserRemoves, Codecs.Text);

    /// <summary>
    /// Approves once that replication from the source overwrites this standby's keys. The value is the code in the
    /// message of the condition Following.
    /// </summary>
    public static readonly Annotation<string> ReplaceKeys =
        new("slotwise.dev/replace-keys", StoredOn.RedisCluster, Lasts.UntilUserRemoves, Codecs.Text);

    /// <summary>Lets clients use a half-restored cluster. The value is the code in the HalfRestored message.</summary>
    public static readonly Annotation<string> AcceptHalfRestore =
        new("slotwise.dev/accept-half-restore", StoredOn.RedisCluster, Lasts.UntilUserRemoves, Codecs.Text);

    /// <summary>
    /// Lets <c>spec.restoreFrom</c> drop what the lost cluster had. The value is the code in the message of the reason
    /// RecoveryNeedsApproval.
    /// </summary>
    public static readonly Annotation<string> ApproveRecovery =
        new("slotwise.dev/approve-recovery", StoredOn.RedisCluster, Lasts.UntilUserRemoves, Codecs.Text);

    /// <summary>The comma-separated IDs of backups kept from before a loss of keys that may now be deleted.</summary>
    public static readonly Annotation<IReadOnlyList<string>> ReleaseBackups = new(
        "slotwise.dev/release-backups",
        StoredOn.RedisCluster,
        Lasts.UntilUserRemoves,
        Codecs.List<string>(",", new(id => id.Trim(), id => id)));

    /// <summary>Makes continuous backup take a new RDB snapshot of each shard whose last is older than this.</summary>
    public static readonly Annotation<DateTimeOffset?> BasesAfter =
        new("slotwise.dev/bases-after", StoredOn.RedisCluster, Lasts.UntilUserRemoves, Codecs.RoundedTime);

    /// <summary>Makes a switchover's former source writable again. The value is in the ReadOnly condition.</summary>
    public static readonly Annotation<int?> Reopen = new(
        "slotwise.dev/reopen",
        StoredOn.RedisCluster,
        Lasts.UntilUserRemoves,
        new(ParseConfirmation, token => $"yes-{token}"));

    /// <summary>
    /// Any new value replaces all pods in a rolling update: <c>kubectl annotate rediscluster.redis.slotwise.dev orders
    /// --overwrite slotwise.dev/restart="$(date)"</c>.
    /// </summary>
    public static readonly Annotation<string> Restart =
        new("slotwise.dev/restart", StoredOn.RedisCluster | StoredOn.PodTemplate, Lasts.UntilUserRemoves, Codecs.Text);

    static int? ParseConfirmation(string text) =>
        text.Split('-') is ["yes", var token] ? Codecs.Count.Parse(token) : null;
}
