using Slotwise.Data.Catalogue;

namespace Slotwise.Data.History.Reading;

/// <summary>Resolves a time to a history. It never falls back to a nearby second or another cluster.</summary>
/// <param name="histories">One or more histories, each with a range, ordered by their clusters' creation.</param>
/// <param name="damage">The error because of which the histories may lack seconds, or null.</param>
sealed class MomentChoice(List<ClusterHistory> histories, BackupOwner? own, TransferException? damage)
{
    static readonly TimeSpan UploadDelay = TimeSpan.FromSeconds(12);

    /// <summary>Searches the store for a restore point that has each slot's newest state before a time.</summary>
    public Func<ClusterHistory, DateTimeOffset, MixedRestorePoint?> FindMixed { get; init; } = (_, _) => null;

    public (ClusterHistory History, DateTimeOffset At) ChooseAt(DateTimeOffset time, DateTimeOffset now)
    {
        var second = HistoryTime.Of(time.ToUnixTimeSeconds());
        var ours = histories.Find(history => history.Owner == own);
        var succession = ours is not null && Has(ours) ? [ours] : FindSuccession(histories, ours);
        return succession.FindLast(Has) is { } found ? (found, second) : throw Refuse(succession, second, now);

        bool Has(ClusterHistory history) => history.Spans.Any(span => span.Contains(time.ToUnixTimeSeconds()));
    }

    static DateTimeOffset EndOf(ClusterHistory history) => history.Outline.ArchivedUntil!.Value;

    static bool Precedes(ClusterHistory earlier, ClusterHistory later) =>
        earlier.Owner.Name == later.Owner.Name
        && earlier.Namespace == later.Namespace
        && EndOf(earlier) < later.Outline.Ranges[0].From;

    /// <summary>
    /// Returns a cluster's history after those of its predecessors with the same name. Histories that overlap in time
    /// belong to unrelated clusters.
    /// </summary>
    public static List<ClusterHistory> FindSuccession(List<ClusterHistory> histories, ClusterHistory? ours)
    {
        var succession = ours is null ? histories : [.. histories.Where(history => Precedes(history, ours)), ours];
        return succession.Zip(succession.Skip(1), Precedes).All(follows => follows) ? succession
            : ours is not null ? [ours]
            : throw new TransferException(
                Failure.NoSuchBackup,
                $"the store has the histories of {succession.Count} clusters: name one as the cluster, such as "
                + string.Join(" or ", succession.TakeLast(5).Select(one => $"{one.Id} (namespace {one.Namespace})")));
    }

    TransferException Refuse(List<ClusterHistory> succession, DateTimeOffset time, DateTimeOffset now)
    {
        var ranges = succession.SelectMany(history => history.Outline.Ranges).ToList();
        var before = ranges.FindLast(range => range.To < time)?.To;
        var after = ranges.Find(range => range.From > time)?.From;
        var gap = succession.SelectMany(history => history.Outline.Gaps)
            .FirstOrDefault(one => one.From <= time && time <= one.To);
        var isOnItsWay = after is null && time <= now && now - time < UploadDelay;
        var where = time > now ? "in the future"
            : before is null ? "before the history"
            : isOnItsWay ? "not in the store yet"
            : after is null ? "after the end of the history"
            : $"in a gap of the history ({gap?.Cause ?? "the cluster was created anew"})";
        var nearest = new[] { before, after }.OfType<DateTimeOffset>().Select(HistoryTime.Format);
        var begun = succession.FindLast(history => history.Outline.Ranges[0].From < time);
        var mixed = begun?.Outline.Mixed is { } last && last.At <= time ? last
            : begun is not null && time <= now ? FindMixed(begun, time)
            : null;
        var other = mixed?.At > before
            ? $". The id {mixed.Id} has writes until {HistoryTime.Format(mixed.At)}, but {mixed.Describe()}"
            : "";
        return new TransferException(
            damage?.Reason ?? (isOnItsWay ? Failure.Interrupted : Failure.NoSuchBackup),
            $"time {HistoryTime.Format(time)} is {where}: use the nearest time that can be restored, "
            + $"{string.Join(" or ", nearest)}{other}{(damage is null ? "" : $". Also, {damage.Message}")}");
    }
}
