namespace Slotwise.Data.Catalogue;

/// <summary>
/// What the operator knows about backup retention, but the store does not: the backups that users have protected from
/// deletion or released, and when the cluster last lost keys.
/// </summary>
public sealed record ProtectionOrders
{
    public IReadOnlyList<string> Pinned { get; init; } = [];

    public IReadOnlyList<string> Unpinned { get; init; } = [];

    /// <summary>IDs of backups that the user has released to retention, unless a RedisBackup still pins them.</summary>
    public IReadOnlyList<string> Released { get; init; } = [];

    /// <summary>When the cluster last lost keys.</summary>
    public DateTimeOffset? LostAt { get; init; }
}

/// <summary>
/// The backups that are exempt from retention. Each manifest stores this record, so a hold outlives both the backups
/// that showed the drop in keys and every Kubernetes resource.
/// </summary>
/// <param name="Held">The last backups before each key loss or sharp drop in the key count, oldest first.</param>
/// <param name="FellAt">The time of the first backup after the last drop. Earlier ones are not compared again.</param>
/// <param name="LostAt">The last key loss that is accounted for.</param>
public sealed record ProtectedBackups(
    IReadOnlyList<string> Held,
    IReadOnlyList<string> Pinned,
    DateTimeOffset? FellAt = null,
    DateTimeOffset? LostAt = null)
{
    /// <summary>
    /// How many of the largest backups from before a loss of keys stay exempt from retention, even if further losses
    /// follow, as in a cache that is emptied regularly.
    /// </summary>
    const int MaxLargestHeld = 2;

    /// <summary>The minimum key count for a drop in a single shard to count. Smaller counts vary by chance.</summary>
    internal const int MinShardKeys = 100;

    /// <summary>How far back drops are measured. A script that deletes keys may span several backups.</summary>
    static readonly TimeSpan DropWindow = TimeSpan.FromDays(1);

    /// <param name="own">The backups of one cluster, oldest first.</param>
    /// <param name="archived">The backups in an archive tier, which keep their pins and holds.</param>
    public static ProtectedBackups Of(
        List<Manifest> own, ProtectionOrders orders, IReadOnlyList<BackupId>? archived = null)
    {
        var recordIndex = own.FindLastIndex(backup => backup.Spared is not null);
        var last = recordIndex < 0 ? new ProtectedBackups([], []) : own[recordIndex].Spared!;
        var held = last.Held.ToHashSet();
        var fellAt = last.FellAt;
        for (var index = Math.Max(1, recordIndex + 1); index < own.Count; index++)
        {
            if (FindBeforeDrop(own, index, fellAt) is [_, ..] beforeDrop)
            {
                held.UnionWith(beforeDrop.Select(backup => backup.Id));
                fellAt = own[index].TakenAt;
            }
        }

        if (orders.LostAt != last.LostAt
            && own.FindLast(one => one.TakenAt < orders.LostAt) is { Keys: > 0 } beforeLoss)
        {
            held.Add(beforeLoss.Id);
        }

        held.ExceptWith(orders.Released);
        var candidates = own.FindAll(backup => held.Contains(backup.Id));
        string[] archivedIds = [.. (archived ?? []).Select(id => $"{id}")];

        // Pins are recorded in manifests. If the newest is in a cold storage tier, any backup there may be pinned.
        var isRecordArchived = archived?.Any(id => recordIndex < 0 || id.StartedAt > own[recordIndex].TakenAt) == true;
        var pinned = last.Pinned.Union(isRecordArchived ? archivedIds : [])
            .Except(orders.Unpinned).Except(orders.Released).Union(orders.Pinned);
        return new ProtectedBackups(
            [
                .. archivedIds.Intersect(held),
                .. candidates.Intersect(LimitHolds(candidates)).Select(backup => backup.Id),
            ],
            [.. archivedIds.Concat(own.Select(backup => backup.Id)).Intersect(pinned)],
            fellAt,
            orders.LostAt ?? last.LostAt);
    }

    /// <summary>Whether more than half of the keys are gone.</summary>
    public static bool IsSharpDrop(long before, long after) => before > 2 * after;

    /// <summary>
    /// Returns the newest backup whose key count is near the recent peak. Retention keeps it, in case a slow loss of
    /// keys has begun since.
    /// </summary>
    public Manifest FindPeak(List<Manifest> own) => FindPeak(own, own.Count, own[^1].TakenAt, FellAt);

    /// <summary>
    /// Of the first <c>count</c> backups, finds the newest with 90% of the recent peak in keys or more.
    /// </summary>
    static Manifest FindPeak(List<Manifest> own, int count, DateTimeOffset now, DateTimeOffset? fellAt)
    {
        var recent = Enumerable.Range(1, count).Select(back => own[count - back])
            .TakeWhile(one => now - one.TakenAt < DropWindow && !(one.TakenAt < fellAt))
            .DefaultIfEmpty(own[count - 1])
            .ToList();
        var peakKeys = recent.Max(backup => backup.Keys);
        return recent.First(backup => backup.Keys >= peakKeys * 0.9);
    }

    /// <summary>
    /// Limits the backups that are kept because a loss of keys followed them. It returns the largest ones, the newest,
    /// and one other after which all the remaining ones have less than half as many keys.
    /// </summary>
    static List<Manifest> LimitHolds(List<Manifest> held)
    {
        var largest = held.OrderBy(backup => backup.Keys).TakeLast(MaxLargestHeld).ToList();
        return held.Except(largest).ToList() is [_, ..] others
            ? [.. largest, held[^1], others.Aggregate((old, next) => IsSharpDrop(old.Keys, next.Keys) ? old : next)]
            : largest;
    }

    /// <summary>
    /// Returns the backups to keep if the one at the index has lost over half the keys, in total or in one shard;
    /// otherwise an empty list.
    /// </summary>
    static List<Manifest> FindBeforeDrop(List<Manifest> own, int index, DateTimeOffset? fellAt)
    {
        var (previous, now) = (own[index - 1], own[index]);
        var peak = FindPeak(own, index, now.TakenAt, fellAt);
        var shardDrops = previous.Shards.Join(
            now.Shards, shard => shard.Slots, shard => shard.Slots,
            (old, shard) => old.Keys >= MinShardKeys && IsSharpDrop(old.Keys, shard.Keys));
        List<Manifest> beforeDrop = IsSharpDrop(previous.Keys, now.Keys) || shardDrops.Contains(true) ? [previous] : [];
        return IsSharpDrop(peak.Keys, now.Keys) ? [.. beforeDrop, peak] : beforeDrop;
    }
}
