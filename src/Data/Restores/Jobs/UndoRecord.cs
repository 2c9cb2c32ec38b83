using System.Text.Json;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores.Choosing;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// Records in the pinned backup what an exact restore replaces, so that <c>latest</c> skips that data and no other.
/// A restore that stops before its first change has replaced nothing, so the backup is made without this record.
/// </summary>
static class UndoRecord
{
    /// <param name="undo">
    /// Locates the pinned backup in the store, since an earlier pod or an earlier partial restore may have made it.
    /// </param>
    /// <returns>A warning, or null.</returns>
    public static string? Write(Backup undo, ChosenSource source, KeyChoice choice, CancellationToken token)
    {
        var failure = TransferException.Catch(() =>
        {
            var catalogue = new BackupCatalogue(undo.Store, token);
            var pinned = catalogue.ListFolders($"{undo.Owner.Name}-")
                .Where(folder => folder.Key.IsPinned && folder.Key.Owner == undo.Owner)
                .Where(BackupCatalogue.HasManifest)
                .Reverse()
                .Select(folder => catalogue.Read($"{folder.Key}"))
                .FirstOrDefault(backup => backup.BeforeRestore is not null);
            if (pinned is not null && AddRecord(pinned, source, choice) is var recorded && recorded != pinned)
            {
                var json = JsonSerializer.SerializeToUtf8Bytes(recorded, ManifestJson.Default.Manifest);
                undo.Store.Put($"{pinned.Id}/{Manifest.FileName}", json, token);
            }
        });
        token.ThrowIfCancellationRequested();
        return failure is null
            ? null
            : $"the store does not record what this restore has replaced, so make a backup now ({failure.Message})";
    }

    static Manifest AddRecord(Manifest pinned, ChosenSource source, KeyChoice choice)
    {
        var revertsAllKeys = ChosenKeys.AreAllButExcluded(choice);
        var replacement = new Replacement
        {
            Source = source.Point?.Id,
            WrittenAt = source.FindWrittenAt(pinned.Namespace, pinned.Cluster),
            Choice = revertsAllKeys ? null : Replacement.DigestOf(choice),
            HasExcept = choice.Except is not [],
        };

        // Commit efe4e315 reads only RestoresTo, and interprets it as a restore of all keys.
        return pinned with
        {
            ReplacedBy = replacement,
            RestoresTo = revertsAllKeys ? replacement.WrittenAt : pinned.RestoresTo,
        };
    }
}
