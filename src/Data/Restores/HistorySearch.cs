using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores;

/// <summary>Finds the second that a restore reads. Null means a backup or files.</summary>
sealed class HistorySearch(RestoreSource source, CancellationToken token)
{
    /// <summary>The time of a loss is reckoned from a server's uptime, in whole seconds.</summary>
    static readonly TimeSpan LossKnownWithin = TimeSpan.FromSeconds(2);

    readonly HistoryCatalogue _histories = new(source.Store, token);

    /// <summary>Where the history has to be from; null for anywhere.</summary>
    public string? Namespace { get; init; }

    /// <summary>The running cluster, whose own history comes first.</summary>
    public BackupOwner? Owner { get; init; }

    public HistoryMoment? FindById(string? id) =>
        id is not null && HistoryCatalogue.IsMomentId(id) ? _histories.FindById(id) : null;

    /// <param name="time">Null for the newest second.</param>
    public HistoryMoment FindAt(DateTimeOffset? time) => _histories.Find(time, source.Cluster, Namespace, Owner);

    /// <summary>The newest keys, unless a backup is newer on average. Damage that may hide some is an error.</summary>
    public HistoryMoment? FindNewest()
    {
        var histories = List(source.Cluster, error => throw error);
        if (histories.MaxBy(EndOf) is not { } newest)
        {
            return null;
        }

        var backups = ListLatestBackups();
        var clusters = histories.Select(one => $"{one.Namespace}/{one.Owner.Name}")
            .Union(backups.Select(one => $"{one.Namespace}/{one.Cluster}"))
            .ToList();
        if (clusters.Count > 1)
        {
            throw new TransferException(
                Failure.NoSuchBackup,
                $"{source.Store.Place} has {string.Join(", ", clusters.Take(5))}, so latest is ambiguous: "
                + "set cluster to a name, or to a history's id from slotwise backup list");
        }

        var end = newest.Mixed is { } mixed ? HistoryTime.Of(mixed.Mean) : EndOf(newest);
        return backups.Exists(backup => backup.TakenAt > end) ? null : FindAt(time: null);
    }

    /// <summary>The last second before a loss, unless a backup from before the loss is newer.</summary>
    public HistoryMoment? FindBefore(DateTimeOffset lostAt, DateTimeOffset? backupAt)
    {
        var limit = lostAt - LossKnownWithin;
        var ends =
            from history in List(source.Cluster, error => throw error, limit)
            where history.Owner == Owner
            from range in history.Outline.Ranges
            where range.From <= limit
            select (DateTimeOffset?)(range.To < limit ? range.To : limit);
        return ends.Max() is { } last && !(backupAt > last) ? FindAt(last) : null;
    }

    /// <summary>Says where the history ends if that is after the backup; else null.</summary>
    /// <param name="backup">Null where there is none.</param>
    public string? DescribeNewer(Manifest? backup)
    {
        TransferException? damage = null;
        List<ClusterHistory> histories = [];
        var refusal = TransferException.Catch(() =>
            histories = List(backup?.Cluster ?? source.Cluster, error => damage = error));
        var newest = histories.Where(one => one.Namespace == (backup?.Namespace ?? one.Namespace)).MaxBy(EndOf);
        var mixed = newest?.Outline.Mixed;
        var end = mixed?.At ?? newest?.Outline.ArchivedUntil;
        var limit = mixed is null ? "" : $" (the id {mixed.Id}, in which {mixed.Describe()})";
        var what = backup is null ? "the store has a history" : $"{backup.Id} is older than the history";
        return end > (backup?.TakenAt ?? default)
            ? $"{what}, which has writes until {HistoryTime.Format(end.Value)}{limit}"
            : (refusal ?? damage) is { } why ? $"it is unknown whether a history has later writes ({why.Message})"
            : null;
    }

    static DateTimeOffset? EndOf(ClusterHistory history) => history.Outline.ArchivedUntil;

    List<ClusterHistory> List(string? cluster, Action<TransferException> onBroken, DateTimeOffset? near = null) =>
    [
        .. from history in _histories.List(cluster, onBroken, near)
           where history.Outline.Ranges.Count > 0 && history.Namespace == (Namespace ?? history.Namespace)
           select history,
    ];

    List<Manifest> ListLatestBackups()
    {
        var catalogue = new BackupCatalogue(source.Store, token);
        var ids = catalogue.Folders(source.Cluster is null ? "" : $"{source.Cluster}-")
            .Where(BackupCatalogue.HasManifest)
            .Select(folder => folder.Key)
            .Where(id => id.Owner.Name == (source.Cluster ?? id.Owner.Name));
        return [.. ids.Reverse().DistinctBy(id => id.Owner).Select(id => catalogue.Read($"{id}"))];
    }
}
