using Slotwise.Data.Stores;

namespace Slotwise.Data.Catalogue;

/// <summary>Deletes one backup that a user names, even a damaged or archived one.</summary>
public sealed class BackupRemoval(IStore store, BackupId id, CancellationToken token)
{
    readonly BackupCatalogue _catalogue = new(store, token);

    /// <summary>Lists the backup's files, ignoring any others in its folder.</summary>
    public List<StoredFile> ListFiles() => [.. _catalogue.ListFolders($"{id}/").SelectMany(folder => folder)];

    /// <summary>Lists the reasons why the backup must be kept, each with its remedy.</summary>
    /// <param name="releaseHint">The text that explains how to remove a pin or a hold.</param>
    public IEnumerable<string> ListObjections(ProtectionOrders orders, string releaseHint)
    {
        // Check every owner: a restored cluster inherits backups, but records its own pins and holds.
        var owners = _catalogue.ListFolders($"{id.Owner.Name}-").Select(folder => folder.Key.Owner).Distinct();
        foreach (var owner in owners.Where(owner => owner.Owns(id) && !id.IsPinned))
        {
            var own = _catalogue.ListOwn(owner, DateTimeOffset.MaxValue, out var archived);
            var isUnreadable = !own.Exists(one => one.Id == $"{id}") && !archived.Contains(id);
            if (isUnreadable && MayBeProtected(own, orders))
            {
                yield return $"{id} is damaged or of a newer Slotwise, and may be pinned or held: {releaseHint}";
            }

            var now = ProtectedBackups.Of(own, orders, archived);
            if (now.Pinned.Contains($"{id}"))
            {
                yield return $"{id} is pinned: {releaseHint}";
            }

            if (now.Held.Contains($"{id}"))
            {
                yield return $"{id} is held, as the last backup from before a loss of keys: {releaseHint}";
            }

            var later = ProtectedBackups.Of(own.FindAll(one => one.Id != $"{id}"), orders, archived);
            foreach (var exposed in now.Held.Concat(now.Pinned).Except([.. later.Held, .. later.Pinned, $"{id}"]))
            {
                yield return $"only {id} records that retention must keep {exposed}: make another backup first";
            }
        }
    }

    /// <summary>Deletes the manifest, after which the backup is no longer listed.</summary>
    public void DeleteManifest() => _catalogue.Delete(ListFiles().Where(BackupCatalogue.IsManifest));

    public void DeleteRest()
    {
        _catalogue.Delete(ListFiles());
        if (ListFiles() is [var left, ..])
        {
            throw new TransferException(
                Failure.StoreRefused, $"{store.Location} still lists {left.Name}: check the store's locks");
        }
    }

    /// <summary>
    /// Whether a damaged backup may be exempt from retention (pinned or held). Newer manifests drop a damaged backup
    /// from their lists of exemptions, so its own unreadable manifest may be the only evidence.
    /// </summary>
    bool MayBeProtected(List<Manifest> own, ProtectionOrders orders)
    {
        var recorded = own.Select(one => one.Spared).OfType<ProtectedBackups>()
            .SelectMany(record => record.Pinned.Except(orders.Unpinned).Concat(record.Held));
        return !orders.Released.Contains($"{id}") && ListFiles() is [_, ..] files
            && (BackupCatalogue.HasManifest(files) || recorded.Contains($"{id}"));
    }
}
