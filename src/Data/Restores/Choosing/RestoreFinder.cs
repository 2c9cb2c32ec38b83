using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>Finds in a store the backup or archived second to restore: the latest, or the one named.</summary>
public sealed class RestoreFinder(IStore store, CancellationToken token)
{
    readonly BackupCatalogue _backups = new(store, token);
    readonly HistoryCatalogue _histories = new(store, token);

    public ChosenSource FindLatest(LatestRequest request)
    {
        var contents = Read(request);
        var choice = RestoreChoice.Choose(request, contents);
        if (choice.Point.Id is { } id)
        {
            return FindById(id).With(choice);
        }

        // A point in the middle of the archive has no ID or key count until the file that covers it is read.
        var (owner, ns, at) = choice.Point;
        var found = FindAt(at, owner.Name, ns, owner);
        return found.With(RestoreChoice.Review(found.Point!, request, contents));
    }

    /// <summary>Opens a backup, or a point in time from the continuous archive, by its ID.</summary>
    public ChosenSource FindById(string id) => HistoryCatalogue.IsMomentId(id)
        ? ChosenSource.Of(_histories.FindById(id))
        : ChosenSource.Of(_backups.Find(id));

    /// <summary>Opens the archived data of exactly the given second, or throws. It never uses a nearby one.</summary>
    public ChosenSource FindAt(DateTimeOffset time, string? cluster, string? ns = null, BackupOwner? own = null) =>
        ChosenSource.Of(_histories.Find(time, cluster, ns, own));

    /// <summary>Opens a restore point by its ID, and notes others that the user may have wanted instead.</summary>
    public ChosenSource Review(string id) => Review(FindById(id));

    /// <summary>Adds to an opened restore point the other points that the user may have wanted instead.</summary>
    public ChosenSource Review(ChosenSource found)
    {
        var request = new LatestRequest { Cluster = found.Point!.Owner.Name };
        try
        {
            // An outage must not hide the writes of a later cluster, which decide whether a recovery needs approval.
            var contents = Read(request);
            return contents.HistoryError is { IsTransient: true } outage
                ? throw outage
                : found.With(RestoreChoice.Review(found.Point, request, contents));
        }
        catch (TransferException error) when (error.Reason == Failure.StoreRefused)
        {
            // The credentials may only grant access to this one backup, so warn instead of failing.
            return found.With(new(found.Point, SkippedPoints.OfRefusal(found.Point, error)));
        }
    }

    /// <summary>
    /// Returns the newest restore point with keys among those of a cluster name that match; null if there is none.
    /// Throws if the store may have one that cannot be read.
    /// </summary>
    /// <param name="matches">Gets a point's cluster and its time.</param>
    internal RestorePoint? FindNewest(string ns, string name, Func<BackupOwner, DateTimeOffset, bool> matches)
    {
        var contents = Read(new LatestRequest { Cluster = name }).Filter(owner => owner.Name == name, ns);
        var newest = new Timeline(contents, KeyChoice.None).ListPoints(DateTimeOffset.MaxValue, DateTimeOffset.MaxValue)
            .Where(point => point.Keys != 0 && matches(point.Owner, point.At))
            .MaxBy(point => point.At);
        var damaged = contents.Backups.LastOrDefault(one => one.Damage is not null
            && matches(one.Id.Owner, one.Id.StartedAt));
        return newest ?? ((damaged?.Damage ?? contents.HistoryError) is { } error ? throw error : null);
    }

    StoreContents Read(LatestRequest request)
    {
        TransferException? damage = null;
        IReadOnlyList<ClusterHistory> histories = [];
        var near = request.LostAt - RestoreChoice.LossTimePrecision;
        var refusal = TransferException.Catch(() =>
            histories = _histories.List(request.Cluster, error => damage ??= error, near));
        token.ThrowIfCancellationRequested();
        var name = histories.FirstOrDefault(one => one.Id == request.Cluster)?.Owner.Name ?? request.Cluster;
        return new StoreContents(store.Location, _backups.ListWithErrors(name is null ? "" : $"{name}-"), histories)
        {
            HistoryError = refusal ?? damage,
        };
    }
}
