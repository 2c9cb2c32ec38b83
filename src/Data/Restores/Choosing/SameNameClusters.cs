using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>
/// Separates clusters of the same name that back up to one store. A cluster counts as the successor of earlier ones
/// with its name and namespace. If they ran concurrently, only the user can choose whose data to restore.
/// </summary>
static class SameNameClusters
{
    /// <summary>Drops the backups and archives of clusters that ran alongside this one, if it has an archive.</summary>
    public static StoreContents WithoutConcurrent(BackupOwner own, StoreContents store) =>
        store.Histories.FirstOrDefault(history => history.Owner == own) is { } ours
            ? store with
            {
                Histories = MomentChoice.FindSuccession([.. store.Histories], ours),
                Backups = [.. store.Backups.Where(one => AreSame(one.Id.Owner, own) || own.IsSuccessorOf(one.Id))],
            }
            : store;

    /// <summary>
    /// Whether two backups' owners are the same cluster, by name and creation time. Their lineage IDs are ignored,
    /// because the CLI does not know the ID of a restored cluster.
    /// </summary>
    public static bool AreSame(BackupOwner one, BackupOwner other) =>
        one.Name == other.Name && one.CreatedAt == other.CreatedAt;

    public static void RefuseSeveralNames(StoreContents store)
    {
        var clusters = store.Histories.Select(one => $"{one.Namespace}/{one.Owner.Name}")
            .Union(store.Manifests.Select(one => $"{one.Namespace}/{one.Cluster}"))
            .ToList();
        if (clusters.Count > 1)
        {
            throw new TransferException(
                Failure.NoSuchBackup,
                $"{store.Location} has {string.Join(", ", clusters.Take(5))}, so latest is ambiguous: "
                + "set cluster to a name, or to a history's id from slotwise backup list");
        }
    }

    public static void RefuseAmbiguousBackups(StoreContents store)
    {
        var newest = store.Backups.Reverse().DistinctBy(one => one.Id.Owner).ToList();
        if (!newest.Skip(1).All(one => Continues(newest[0], one)))
        {
            throw new TransferException(
                Failure.NoSuchBackup,
                $"{store.Location} has backups of {newest.Count} clusters, so latest is ambiguous: name the cluster, "
                + $"or an id. The latest ones are {string.Join(", ", newest.Take(5).Select(one => one.Id))}");
        }
    }

    public static void RefuseAmbiguousHistories(StoreContents store) =>
        MomentChoice.FindSuccession([.. store.Histories], ours: null);

    static bool Continues(ListedBackup later, ListedBackup earlier) =>
        (later.Id.Owner.IsSuccessorOf(earlier.Id)
            || ((later.Id.IsPinned || earlier.Id.IsPinned) && AreSame(later.Id.Owner, earlier.Id.Owner)))
        && (later.Manifest is null || earlier.Manifest is null
            || later.Manifest.Namespace == earlier.Manifest.Namespace);
}
