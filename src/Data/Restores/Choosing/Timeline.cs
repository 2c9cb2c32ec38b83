using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>
/// Tracks which restore points of a cluster, and of earlier ones with its name, have writes that users have undone. A
/// restore in mode Exact undoes all writes since the time that it restores, as does a new cluster from an explicit ID
/// or time. An undo can itself be undone. A restore of selected keys only counts for a later restore of the same keys.
/// </summary>
sealed class Timeline
{
    readonly StoreContents _store;
    readonly List<RestorePoint> _known;
    readonly List<Undo> _undos = [];

    /// <summary>What each restored cluster was restored from, by the cluster's creation time.</summary>
    readonly Dictionary<long, DataOrigin> _origins;

    /// <summary>Works out, from a cluster's backups and archive, which periods its restores have undone.</summary>
    /// <param name="store">The store's contents, filtered to one cluster name and namespace.</param>
    /// <param name="wanted">The keys that are to be restored now.</param>
    public Timeline(StoreContents store, KeyChoice wanted)
    {
        _store = store;
        _known = [.. store.Manifests.Select(RestorePoint.Of), .. store.Histories.SelectMany(RestorePoint.AllKnownOf)];
        var restored = _known.Where(point => point.Origin is not null)
            .DistinctBy(point => point.Owner.CreatedAt)
            .ToList();
        _origins = restored.ToDictionary(point => point.Owner.CreatedAt, point => point.Origin!);

        // Skip restores that revert nothing, such as the rollback of a half-done restore to the backup made before it.
        var inPlace =
            from pinned in Pinned
            let backTo = FindUndoTarget(pinned, wanted)
            where backTo < pinned.TakenAt
            select new Undo(backTo.Value, FindLastUnchanged(pinned));
        var undos = inPlace.Concat(
            from point in restored
            where point.Origin!.WasNamed
            select new Undo(point.Origin!.WrittenAt, HistoryTime.Of(point.Owner.CreatedAt)));
        foreach (var undo in undos.OrderByDescending(undo => undo.Until))
        {
            if (_undos is [] || undo.Until < _undos[^1].BackTo)
            {
                _undos.Add(undo);
            }
        }
    }

    IEnumerable<Manifest> Pinned => _store.Manifests.Where(backup => backup.BeforeRestore is not null);

    /// <summary>Whether a pre-restore backup is from commit 7130f71f, which did not record what was replaced.</summary>
    public static bool HasUnknownOutcome(Manifest pinned) =>
        pinned is { Writes: null, RestoresTo: null, ReplacedBy: null };

    public bool IsUndone(DateTimeOffset time) => _undos.Exists(undo => time > undo.BackTo && time <= undo.Until);

    /// <summary>
    /// Returns the last backup that was taken automatically before a restore and has the same data as the given backup
    /// or archived second, if any.
    /// </summary>
    public Manifest? FindPinned(RestorePoint point) => Pinned.LastOrDefault(pinned =>
        pinned.TakenAt == point.WrittenAt || (pinned.Writes is not null && pinned.Writes == point.Writes));

    /// <summary>
    /// Fills in what a backup's cluster was restored from, using that cluster's other backups and archives. Backups
    /// made by the CLI do not record it.
    /// </summary>
    public RestorePoint WithOrigin(RestorePoint point) =>
        point with { Origin = point.Origin ?? _origins.GetValueOrDefault(point.Owner.CreatedAt) };

    /// <summary>
    /// Lists the known restore points up to the time limits, plus each continuous archive's last second within the
    /// limit whose writes no restore has reverted.
    /// </summary>
    public List<RestorePoint> ListPoints(DateTimeOffset backupsBefore, DateTimeOffset secondsUntil)
    {
        var known = _known.FindAll(point => point.IsSecond ? point.At <= secondsUntil : point.At < backupsBefore);
        var seconds =
            from history in _store.Histories
            let last = FindLastSecond(history, secondsUntil)
            where last is not null && !known.Exists(one => one.IsSecond && one.Owner == history.Owner && one.At == last)
            select RestorePoint.Of(history, last.Value);
        return [.. known.Concat(seconds).Select(WithOrigin)];
    }

    /// <summary>
    /// Returns the last time at which the cluster still had the data of a pre-restore backup. Writes are blocked before
    /// that backup, so later archived seconds can have the same data.
    /// </summary>
    public DateTimeOffset FindLastUnchanged(Manifest pinned)
    {
        var same = _known.Where(point => point.Writes is not null && point.Writes == pinned.Writes && point.IsSecond);
        return same.Select(point => point.At).Append(pinned.TakenAt).Max();
    }

    DateTimeOffset? FindLastSecond(ClusterHistory history, DateTimeOffset until)
    {
        var seconds =
            from limit in _undos.Select(undo => undo.BackTo).Where(time => time < until).Append(until)
            from range in history.Outline.Ranges.Where(one => one.From <= limit).TakeLast(1)
            let second = range.To < limit ? range.To : HistoryTime.Of(limit.ToUnixTimeSeconds())
            where !IsUndone(second)
            select (DateTimeOffset?)second;
        return seconds.Max();
    }

    /// <summary>
    /// Given the backup made just before a restore, returns the time to which that restore reverted the wanted keys, or
    /// null if it did not replace them all. A restore from files or another cluster does not undo earlier backups.
    /// </summary>
    static DateTimeOffset? FindUndoTarget(Manifest pinned, KeyChoice wanted)
    {
        var justBefore = pinned.TakenAt.AddTicks(-1);
        return pinned switch
        {
            { RestoresTo: { } time } => time,
            { ReplacedBy: { } by } when by.Choice is null || by.Choice == Replacement.DigestOf(wanted) =>
                by.WrittenAt ?? justBefore,
            _ => HasUnknownOutcome(pinned) ? justBefore : null,
        };
    }

    /// <summary>
    /// A period whose client writes a restore has discarded, by reverting the cluster to the data of
    /// <paramref name="BackTo"/>.
    /// </summary>
    sealed record Undo(DateTimeOffset BackTo, DateTimeOffset Until);
}
