using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>
/// The backups and seconds of a cluster and its predecessors, and which of them users have undone. An exact restore
/// undoes all since its source, and so does a new cluster whose source was named. An undo can be undone too. A restore
/// of some keys counts only for a later restore of the same keys.
/// </summary>
sealed class Timeline
{
    readonly StoreContents _store;
    readonly List<RestorePoint> _known;
    readonly List<Undo> _undos = [];

    /// <summary>By the time at which their cluster was created.</summary>
    readonly Dictionary<long, DataOrigin> _origins;

    /// <param name="store">Of one name and namespace.</param>
    /// <param name="wanted">The keys that are to be restored now.</param>
    public Timeline(StoreContents store, KeyChoice wanted)
    {
        _store = store;
        _known = [.. store.Manifests.Select(RestorePoint.Of), .. store.Histories.SelectMany(RestorePoint.AllKnownOf)];
        var restored = _known.Where(point => point.Origin is not null)
            .DistinctBy(point => point.Owner.CreatedAt)
            .ToList();
        _origins = restored.ToDictionary(point => point.Owner.CreatedAt, point => point.Origin!);

        // A restore that stopped halfway may have been replaced by its own pinned backup.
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

    /// <summary>Commit 7130f71f, whose manifests lack a digest, did not record what a restore went on to do.</summary>
    public static bool HasUnknownOutcome(Manifest pinned) =>
        pinned is { Writes: null, RestoresTo: null, ReplacedBy: null };

    public bool IsUndone(DateTimeOffset time) => _undos.Exists(undo => time > undo.BackTo && time <= undo.Until);

    /// <summary>The last backup that an exact restore has made of the same data as a point, if any.</summary>
    public Manifest? FindPinned(RestorePoint point) => Pinned.LastOrDefault(pinned =>
        pinned.TakenAt == point.WrittenAt || (pinned.Writes is not null && pinned.Writes == point.Writes));

    /// <summary>A backup from a terminal does not name the origin of its cluster, but other points may.</summary>
    public RestorePoint WithOrigin(RestorePoint point) =>
        point with { Origin = point.Origin ?? _origins.GetValueOrDefault(point.Owner.CreatedAt) };

    /// <summary>All known points up to a time, and each history's last second up to then that is not undone.</summary>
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
    /// The time to which a backup's restore has set the wanted keys back, or null if it has not replaced them all. A
    /// restore of files or of another cluster's keys says nothing about earlier backups.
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

    /// <summary>Writes are closed before the pinned backup, so later seconds can have the same keys.</summary>
    DateTimeOffset FindLastUnchanged(Manifest pinned)
    {
        var same = _known.Where(point => point.Writes is not null && point.Writes == pinned.Writes && point.IsSecond);
        return same.Select(point => point.At).Append(pinned.TakenAt).Max();
    }

    /// <summary>The keys were replaced by those of <paramref name="BackTo"/>.</summary>
    sealed record Undo(DateTimeOffset BackTo, DateTimeOffset Until);
}
