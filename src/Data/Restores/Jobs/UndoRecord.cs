using System.Text.Json;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores.Choosing;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// Records in the pre-restore backup's manifest which data a restore in mode Exact replaces, so that <c>latest</c>
/// skips that data and no other. It is added later, as a restore that stops before its first change has replaced
/// nothing.
/// </summary>
static class UndoRecord
{
    /// <summary>Records in the pre-restore backup's manifest which keys the restore replaces, and from where.</summary>
    /// <param name="undo">
    /// Gives the store and cluster to search, since an earlier pod or half-done restore may have made that backup.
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

        // The version of commit efe4e315 takes RestoresTo to mean that all keys were restored, so set it only then.
        return pinned with
        {
            ReplacedBy = replacement,
            RestoresTo = revertsAllKeys ? replacement.WrittenAt : pinned.RestoresTo,
        };
    }
}
