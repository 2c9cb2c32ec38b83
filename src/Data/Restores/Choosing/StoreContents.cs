using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>The backups and histories in a store that a <see cref="LatestRequest"/> may refer to.</summary>
/// <param name="Location">The store's location, for messages.</param>
/// <param name="Backups">The backups, oldest first.</param>
/// <param name="Histories">The histories, ordered by their clusters' creation.</param>
sealed record StoreContents(
    string Location, IReadOnlyList<ListedBackup> Backups, IReadOnlyList<ClusterHistory> Histories)
{
    /// <summary>The error from reading the continuous archives. If set, some may be missing or end too early.</summary>
    public TransferException? HistoryError { get; init; }

    public IEnumerable<Manifest> Manifests => Backups.Select(backup => backup.Manifest).OfType<Manifest>();

    /// <summary>
    /// Keeps only the backups and archived histories of the matching clusters in a namespace. A backup with an
    /// unreadable manifest matches any namespace.
    /// </summary>
    public StoreContents Filter(Func<BackupOwner, bool> matches, string? ns) => this with
    {
        Backups =
        [
            .. Backups.Where(one => matches(one.Id.Owner)
                && (ns is null || one.Manifest is null || one.Manifest.Namespace == ns)),
        ],
        Histories =
        [
            .. Histories.Where(one => matches(one.Owner) && one.Namespace == (ns ?? one.Namespace)
                && one.Outline.Ranges.Count > 0),
        ],
    };
}
