using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores;

/// <summary>What the id <c>latest</c> leads to.</summary>
static class LatestBackup
{
    /// <summary>A schedule goes on after its cluster has lost all keys.</summary>
    public static Manifest Find(BackupCatalogue catalogue, string? cluster) =>
        RefuseEmpty(catalogue, catalogue.Find(BackupCatalogue.Latest, cluster));

    /// <summary>For a running cluster. A backup that a restore has made holds what its user wanted to undo.</summary>
    /// <param name="lostAt">Only earlier backups count; null if all do.</param>
    public static Manifest FindForUndo(BackupCatalogue catalogue, string? cluster, string? ns, DateTimeOffset? lostAt)
    {
        var latest = catalogue.Find(BackupCatalogue.Latest, cluster, ns);
        var suitable =
            from folder in catalogue.Folders($"{latest.Cluster}-").Where(BackupCatalogue.HasManifest).Reverse()
            where folder.Key.Owner.Name == latest.Cluster
            let backup = catalogue.Read($"{folder.Key}")
            where backup.Namespace == latest.Namespace && backup.BeforeRestore is null && !(backup.TakenAt >= lostAt)
            select backup;
        var when = lostAt is null ? "" : $" from before the loss at {lostAt:yyyy-MM-dd HH:mm:ss} UTC";
        return RefuseEmpty(catalogue, suitable.FirstOrDefault() ?? throw new TransferException(
            Failure.NoSuchBackup,
            $"{latest.Cluster} has no backup{when}, apart from any that restores have made: name an id that slotwise "
            + "backup list shows"));
    }

    /// <summary>
    /// A file that may be of a backup or a history, however damaged, renamed, packed or deep in the store that is.
    /// Null only if the whole store was listed.
    /// </summary>
    /// <param name="cluster">The backups of other clusters do not count; null if all count.</param>
    public static string? FindTrace(IStore store, string? cluster, CancellationToken token)
    {
        var traces =
            from file in FileListing.Below(store, "", token)
            let owner = BackupId.Parse(Path.GetFileName(file.Folder.TrimEnd('/')))?.Owner
                ?? HistoryNames.FindOwner(file.Name)
            where owner is null
                ? file.OwnName == Manifest.FileName || FileNames.MayHoldKeys(file.OwnName)
                : owner.Name == (cluster ?? owner.Name)
            select file.Name;
        return traces.FirstOrDefault();
    }

    static Manifest RefuseEmpty(BackupCatalogue catalogue, Manifest latest) =>
        latest.Keys == 0 && catalogue.WarnOfFuller(latest) is { } fuller
            ? throw new TransferException(Failure.NoSuchBackup, $"the latest backup is empty ({fuller}): name an id")
            : latest;
}
