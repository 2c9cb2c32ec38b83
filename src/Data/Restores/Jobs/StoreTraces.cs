using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>Distinguishes a store that was never used from one whose backups cannot be found.</summary>
static class StoreTraces
{
    /// <summary>
    /// Returns any file that may belong to a backup or history, even if damaged, renamed, compressed or in a subfolder.
    /// Returns null only after listing the entire store.
    /// </summary>
    /// <param name="cluster">The cluster whose files count, or null for all.</param>
    public static string? Find(IStore store, string? cluster, CancellationToken token)
    {
        var traces =
            from file in FileListing.ListRecursively(store, "", token)
            let owner = BackupId.Parse(Path.GetFileName(file.Folder.TrimEnd('/')))?.Owner
                ?? HistoryNames.FindOwner(file.Name)
            where owner is null
                ? file.BaseName == Manifest.FileName || FileNames.MayHoldKeys(file.BaseName)
                : owner.Name == (cluster ?? owner.Name)
            select file.Name;
        return traces.FirstOrDefault();
    }
}
