using System.Text.Json;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores.Choosing;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// Notes in the pinned backup to which time an exact restore goes back, so that <c>latest</c> skips what it replaces.
/// A restore that ends before its first change has replaced nothing, so the backup is made without that time.
/// </summary>
static class UndoRecord
{
    /// <param name="undo">A later pod has not made the backup, and a restore over half another makes none.</param>
    /// <returns>A warning, or null.</returns>
    public static string? Write(Backup undo, ChosenSource source, CancellationToken token)
    {
        var failure = TransferException.Catch(() =>
        {
            var catalogue = new BackupCatalogue(undo.Store, token);
            var pinned = catalogue.Folders($"{undo.Owner.Name}-")
                .Where(folder => folder.Key.IsPinned && folder.Key.Owner == undo.Owner)
                .Where(BackupCatalogue.HasManifest)
                .Reverse()
                .Select(folder => catalogue.Read($"{folder.Key}"))
                .FirstOrDefault(backup => backup.BeforeRestore is not null);
            var time = source.FindWrittenAt(undo.Namespace, undo.Owner.Name);
            if (pinned is not null && pinned.RestoresTo != time)
            {
                var json = JsonSerializer.SerializeToUtf8Bytes(
                    pinned with { RestoresTo = time }, ManifestJson.Default.Manifest);
                undo.Store.Put($"{pinned.Id}/{Manifest.FileName}", json, token);
            }
        });
        token.ThrowIfCancellationRequested();
        return failure is null
            ? null
            : $"the store does not record what this restore has replaced, so make a backup now ({failure.Message})";
    }
}
