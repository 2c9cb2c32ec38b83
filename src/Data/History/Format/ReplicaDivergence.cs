namespace Slotwise.Data.History.Format;

/// <summary>
/// Tracks the servers of a shard whose keys may differ from a replay, because Redis 7.0 does not replicate some
/// deletions. No base is copied from such a replica, and its promotion requires a new base.
/// </summary>
/// <param name="Trusted">The run IDs of the servers that had the same keys as the base.</param>
/// <param name="At">Servers started after this time are trusted, because they sync from the master.</param>
/// <param name="Unlike">The node IDs whose key counts differed. A dump may keep that across a restart.</param>
sealed record ReplicaDivergence(IReadOnlyList<string> Trusted, long At, IReadOnlyList<string> Unlike)
{
    public static readonly ReplicaDivergence None = new([], 0, []);

    public ReplicaDivergence WithServer(NodeId nodeId, bool isAlike) =>
        this with { Unlike = [.. isAlike ? Unlike.Except([$"{nodeId}"]) : Unlike.Union([$"{nodeId}"])] };

    public bool MayDiffer(NodeId nodeId, RedisInfo info) => Unlike.Contains($"{nodeId}")
        || (!Trusted.Contains(info.RunId) && (info.ClockMilliseconds / 1000) - info.Uptime.TotalSeconds <= At);
}
