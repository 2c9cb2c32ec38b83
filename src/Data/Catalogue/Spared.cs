namespace Slotwise.Data.Catalogue;

/// <summary>What the operator knows about backups that have to stay, and the store does not.</summary>
public sealed record SpareOrders
{
    public IReadOnlyList<string> Pinned { get; init; } = [];

    public IReadOnlyList<string> Unpinned { get; init; } = [];

    /// <summary>These are neither held nor pinned any more, unless a RedisBackup still pins them.</summary>
    public IReadOnlyList<string> Released { get; init; } = [];

    /// <summary>When the cluster last lost keys.</summary>
    public DateTimeOffset? LostAt { get; init; }
}

/// <summary>
/// The backups that retention spares. Each manifest has this record as of its own backup, so a hold outlasts both the
/// backups that showed the fall and every resource in Kubernetes.
/// </summary>
/// <param name="Held">The last backups from before losses and sharp falls, the oldest first.</param>
/// <param name="FellAt">The first backup after the last fall. Earlier ones are not compared again.</param>
/// <param name="LostAt">The last loss that is accounted for.</param>
public sealed record Spared(
    IReadOnlyList<string> Held,
    IReadOnlyList<string> Pinned,
    DateTimeOffset? FellAt = null,
    DateTimeOffset? LostAt = null)
{
    /// <summary>So many of the fullest are held, however often a cache empties.</summary>
    const int MostFullest = 2;

    /// <summary>Fewer keys come and go by chance in a single shard.</summary>
    internal const int LeastOfShard = 100;

    /// <summary>A script that deletes keys may run through several backups.</summary>
    static readonly TimeSpan FallsWithin = TimeSpan.FromDays(1);

    /// <param name="own">The backups of one cluster, the oldest first.</param>
    /// <param name="archived">Those that cannot be read now. They keep their pins and holds for their return.</param>
    public static Spared Of(List<Manifest> own, SpareOrders orders, IReadOnlyList<BackupId>? archived = null)
    {
        var noted = own.FindLastIndex(backup => backup.Spared is not null);
        var last = noted < 0 ? new Spared([], []) : own[noted].Spared!;
        var held = last.Held.ToHashSet();
        var fellAt = last.FellAt;
        for (var index = Math.Max(1, noted + 1); index < own.Count; index++)
        {
            if (FindFuller(own, index, fellAt) is [_, ..] fuller)
            {
                held.UnionWith(fuller.Select(backup => backup.Id));
                fellAt = own[index].TakenAt;
            }
        }

        if (orders.LostAt != last.LostAt && own.FindLast(one => one.TakenAt < orders.LostAt) is { Keys: > 0 } whole)
        {
            held.Add(whole.Id);
        }

        held.ExceptWith(orders.Released);
        var candidates = own.FindAll(backup => held.Contains(backup.Id));
        string[] away = [.. (archived ?? []).Select(id => $"{id}")];

        // Where the newest record is archived too, any of them may have been pinned.
        var isRecordAway = archived?.Any(id => noted < 0 || id.StartedAt > own[noted].TakenAt) == true;
        var pinned = last.Pinned.Union(isRecordAway ? away : [])
            .Except(orders.Unpinned).Except(orders.Released).Union(orders.Pinned);
        return new Spared(
            [.. away.Intersect(held), .. candidates.Intersect(Limit(candidates)).Select(backup => backup.Id)],
            [.. away.Concat(own.Select(backup => backup.Id)).Intersect(pinned)],
            fellAt,
            orders.LostAt ?? last.LostAt);
    }

    /// <summary>Whether more than half of the keys have gone.</summary>
    public static bool IsSharpFall(long before, long after) => before > 2 * after;

    /// <summary>The backup with which a fall may have begun that is not sharp yet; else the newest.</summary>
    public Manifest FindPeak(List<Manifest> own) => FindPeak(own, own.Count, own[^1].TakenAt, FellAt);

    /// <summary>The newest of the first so many backups that has nearly as many keys as any recent one.</summary>
    static Manifest FindPeak(List<Manifest> own, int count, DateTimeOffset now, DateTimeOffset? fellAt)
    {
        var recent = Enumerable.Range(1, count).Select(back => own[count - back])
            .TakeWhile(one => now - one.TakenAt < FallsWithin && !(one.TakenAt < fellAt))
            .DefaultIfEmpty(own[count - 1])
            .ToList();
        var most = recent.Max(backup => backup.Keys);
        return recent.First(backup => backup.Keys >= most * 0.9);
    }

    /// <summary>The fullest, the newest, and one that only a much smaller fall has followed.</summary>
    static List<Manifest> Limit(List<Manifest> held)
    {
        var fullest = held.OrderBy(backup => backup.Keys).TakeLast(MostFullest).ToList();
        return held.Except(fullest).ToList() is [_, ..] others
            ? [.. fullest, held[^1], others.Aggregate((old, next) => IsSharpFall(old.Keys, next.Keys) ? old : next)]
            : fullest;
    }

    /// <summary>The backups from before a fall that ends with the one at the index; empty without a fall.</summary>
    static List<Manifest> FindFuller(List<Manifest> own, int index, DateTimeOffset? fellAt)
    {
        var (previous, now) = (own[index - 1], own[index]);
        var peak = FindPeak(own, index, now.TakenAt, fellAt);
        var shardFalls = previous.Shards.Join(
            now.Shards, shard => shard.Slots, shard => shard.Slots,
            (old, shard) => old.Keys >= LeastOfShard && IsSharpFall(old.Keys, shard.Keys));
        List<Manifest> fuller = IsSharpFall(previous.Keys, now.Keys) || shardFalls.Contains(true) ? [previous] : [];
        return IsSharpFall(peak.Keys, now.Keys) ? [.. fuller, peak] : fuller;
    }
}
