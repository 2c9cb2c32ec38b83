using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>
/// The backups and seconds of a cluster and its predecessors, and which of them users have undone. An exact restore
/// undoes all since its source, and so does a new cluster whose source was named. An undo can be undone too.
/// </summary>
sealed class Timeline
{
    readonly StoreContents _store;
    readonly List<RestorePoint> _known;
    readonly List<Undo> _undos = [];

    /// <summary>By the time at which their cluster was created.</summary>
    readonly Dictionary<long, DataOrigin> _origins;

    /// <param name="store">Of one name and namespace.</param>
    public Timeline(StoreContents store)
    {
        _store = store;
        _known = [.. store.Manifests.Select(RestorePoint.Of), .. store.Histories.SelectMany(RestorePoint.AllKnownOf)];
        var restored = _known.Where(point => point.Origin is not null)
            .DistinctBy(point => point.Owner.CreatedAt)
            .ToList();
        _origins = restored.ToDictionary(point => point.Owner.CreatedAt, point => point.Origin!);

        // A restore that stopped halfway may have been replaced by its own pinned backup.
        var pinned = store.Manifests
            .Where(backup => backup.BeforeRestore is not null && !(backup.RestoresTo >= backup.TakenAt));
        var undos = pinned.Select(UndoOf).Concat(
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

    public bool IsUndone(DateTimeOffset time) => _undos.Exists(undo => time > undo.BackTo && time <= undo.Until);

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
    /// Writes are closed before the pinned backup, so the history has the same keys for some more seconds. A restore of
    /// some keys, or of another cluster's, says nothing about earlier backups.
    /// </summary>
    Undo UndoOf(Manifest pinned)
    {
        var same = _known.Where(point => point.Writes is not null && point.Writes == pinned.Writes && point.IsSecond);
        var until = same.Select(point => point.At).Append(pinned.TakenAt).Max();
        return new Undo(pinned.RestoresTo ?? pinned.TakenAt.AddTicks(-1), until);
    }

    /// <summary>The keys were replaced by those of <paramref name="BackTo"/>.</summary>
    sealed record Undo(DateTimeOffset BackTo, DateTimeOffset Until);
}
