using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>What a store has that a <see cref="LatestRequest"/> may mean.</summary>
/// <param name="Place">For messages.</param>
/// <param name="Backups">The oldest first.</param>
/// <param name="Histories">In the order of their clusters' creation.</param>
sealed record StoreContents(string Place, IReadOnlyList<ListedBackup> Backups, IReadOnlyList<ClusterHistory> Histories)
{
    /// <summary>Why histories or their last seconds may be missing here.</summary>
    public TransferException? HistoryDamage { get; init; }

    public IEnumerable<Manifest> Manifests => Backups.Select(backup => backup.Manifest).OfType<Manifest>();

    /// <summary>A backup that cannot be read may be of any namespace.</summary>
    public StoreContents Only(Func<BackupOwner, bool> isMeant, string? ns) => this with
    {
        Backups =
        [
            .. Backups.Where(one => isMeant(one.Id.Owner)
                && (ns is null || one.Manifest is null || one.Manifest.Namespace == ns)),
        ],
        Histories =
        [
            .. Histories.Where(one => isMeant(one.Owner) && one.Namespace == (ns ?? one.Namespace)
                && one.Outline.Ranges.Count > 0),
        ],
    };
}
