namespace Slotwise.Data.History.Format;

/// <summary>
/// The servers of a shard whose keys may differ from a replay's, as a replica keeps what its master has dropped
/// silently. Such a server gives no base as a replica, and needs one when it is promoted.
/// </summary>
/// <param name="Trusted">The processes that had the keys of the base.</param>
/// <param name="At">Processes that start later copy the master.</param>
/// <param name="Unlike">The nodes that had other counts of keys. A dump may keep those through a restart.</param>
sealed record ReplicaDoubt(IReadOnlyList<string> Trusted, long At, IReadOnlyList<string> Unlike)
{
    public static readonly ReplicaDoubt None = new([], 0, []);

    public ReplicaDoubt WithNode(NodeId node, bool isAlike) =>
        this with { Unlike = [.. isAlike ? Unlike.Except([$"{node}"]) : Unlike.Union([$"{node}"])] };

    public bool Concerns(NodeId node, RedisInfo info) => Unlike.Contains($"{node}")
        || (!Trusted.Contains(info.RunId) && (info.ClockMilliseconds / 1000) - info.Uptime.TotalSeconds <= At);
}
