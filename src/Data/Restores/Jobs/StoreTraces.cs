using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>Tells a store that was never used from one whose backups cannot be found.</summary>
static class StoreTraces
{
    /// <summary>
    /// A file that may be of a backup or a history, however damaged, renamed, packed or deep in the store that is.
    /// Null only if the whole store was listed.
    /// </summary>
    /// <param name="cluster">The backups of other clusters do not count; null if all count.</param>
    public static string? Find(IStore store, string? cluster, CancellationToken token)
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
}
