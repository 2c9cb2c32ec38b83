using Slotwise.Kubernetes.Stored;

namespace Slotwise.Entities;

/// <summary>Annotations with which a user tells the operator what a spec is not for: a decision about one situation.</summary>
public static class RedisClusterAnnotations
{
    /// <summary><c>true</c> lets slots move to servers that are too small for them: these will evict keys or refuse writes.</summary>
    public static readonly Annotation<bool> AllowEviction = new(
        "slotwise.dev/allow-eviction",
        Carrier.RedisCluster,
        Lasts.UntilUserRemoves,
        new(text => text == "true", isAllowed => isAllowed ? "true" : null));

    /// <summary>With <c>rebalance.mode: Manual</c>, the id of the plan that may be carried out; it approves no other one.</summary>
    public static readonly Annotation<string> ApproveRebalance =
        new("slotwise.dev/approve-rebalance", Carrier.RedisCluster, Lasts.UntilUserRemoves, Codecs.Text);

    /// <summary>The word from the condition Following lets the follower replace the cluster's keys, once.</summary>
    public static readonly Annotation<string> ReplaceKeys =
        new("slotwise.dev/replace-keys", Carrier.RedisCluster, Lasts.UntilUserRemoves, Codecs.Text);

    /// <summary>The word from the reason HalfRestored opens a cluster with the keys that it has.</summary>
    public static readonly Annotation<string> AcceptHalfRestore =
        new("slotwise.dev/accept-half-restore", Carrier.RedisCluster, Lasts.UntilUserRemoves, Codecs.Text);

    /// <summary>Ids of backups, with commas, that retention is to hold no more.</summary>
    public static readonly Annotation<IReadOnlyList<string>> ReleaseBackups = new(
        "slotwise.dev/release-backups",
        Carrier.RedisCluster,
        Lasts.UntilUserRemoves,
        Codecs.List<string>(",", new(id => id.Trim(), id => id)));

    /// <summary>A time: the archiver takes a new base of each shard whose base is older.</summary>
    public static readonly Annotation<DateTimeOffset?> BasesAfter =
        new("slotwise.dev/bases-after", Carrier.RedisCluster, Lasts.UntilUserRemoves, Codecs.RoundedTime);

    /// <summary>The word from the condition ReadOnly opens a cluster that a switch-over has closed.</summary>
    public static readonly Annotation<int?> Reopen = new(
        "slotwise.dev/reopen",
        Carrier.RedisCluster,
        Lasts.UntilUserRemoves,
        new(ParseConsent, token => $"yes-{token}"));

    /// <summary>Any new value has every pod replaced, one shard at a time: <c>kubectl annotate rediscluster.redis.slotwise.dev orders --overwrite slotwise.dev/restart="$(date)"</c>.</summary>
    public static readonly Annotation<string> Restart =
        new("slotwise.dev/restart", Carrier.RedisCluster | Carrier.PodTemplate, Lasts.UntilUserRemoves, Codecs.Text);

    static int? ParseConsent(string text) => text.Split('-') is ["yes", var token] ? Codecs.Count.Parse(token) : null;
}
