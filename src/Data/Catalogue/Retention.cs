using Slotwise.Data.Stores;

namespace Slotwise.Data.Catalogue;

/// <summary>Which backups stay: those that either limit keeps. Without a limit, all stay.</summary>
public sealed record Retention(int? Last, int? Days)
{
    /// <summary>The report of a Job has 4 KiB.</summary>
    const int MostNamed = 12;

    /// <summary>Deletes a cluster's old backups, except the newest one, consistent one and one with keys.</summary>
    /// <returns>Since when all backups are there, and the older ones that are. Null if none can have gone.</returns>
    public (DateTimeOffset Since, string[] Older)? Apply(
        IStore store, BackupOwner owner, DateTimeOffset now, CancellationToken token)
    {
        if (Last is null && Days is null)
        {
            return null;
        }

        // Broken backups neither count nor go, as a later release may have written them. Nor do those of a wrong clock.
        var catalogue = new BackupCatalogue(store, token);
        var own = catalogue.List($"{owner.Name}-", onBroken: _ => { })
            .Where(one => BackupId.Parse(one.Id) is { IsPinned: false } id && owner.Owns(id) && one.TakenAt <= now)
            .Select(one => (one.Id, one.TakenAt, one.Consistent, one.Keys))
            .ToList();
        var old = own.SkipLast(Last ?? 1).Where(one => now - one.TakenAt > TimeSpan.FromDays(Days ?? 0)).ToList();
        var expired = old.Except([own.FindLast(one => one.Consistent), own.FindLast(one => one.Keys > 0)]).ToList();
        expired.ForEach(one => catalogue.Folders($"{one.Id}/").ForEach(catalogue.Delete));
        if (own is [])
        {
            return null;
        }

        var oldest = own.Except(old).MinBy(one => one.TakenAt);
        var older = catalogue.Folders($"{owner.Name}-").Where(BackupCatalogue.HasManifest).Select(folder => folder.Key)
            .Where(id => owner.Owns(id) && !id.IsPinned && id.StartedAt < oldest.TakenAt);
        return (oldest.TakenAt, [.. older.Select(id => $"{id}").Except([oldest.Id]).TakeLast(MostNamed)]);
    }
}
