using Slotwise.Data.Stores;

namespace Slotwise.Data.Catalogue;

/// <summary>The backups that remain after retention has run.</summary>
/// <param name="Since">All backups from this time on still exist.</param>
/// <param name="Older">The IDs of earlier backups that still exist.</param>
public sealed record RetainedBackups(DateTimeOffset Since, IReadOnlyList<string> Older, IReadOnlyList<Manifest> Held);

/// <summary>The retention policy. A backup is kept if either limit covers it, or if there is no limit.</summary>
public sealed record Retention(int? Last, int? Days)
{
    public ProtectionOrders Protection { get; init; } = new();

    /// <summary>
    /// Deletes a cluster's old backups. It keeps the newest, the newest consistent, the newest non-empty, and those
    /// that <see cref="ProtectedBackups"/> exempts.
    /// </summary>
    /// <returns>Null if there is no limit or no backup.</returns>
    public RetainedBackups? Apply(IStore store, BackupOwner owner, DateTimeOffset now, CancellationToken token)
    {
        var catalogue = new BackupCatalogue(store, token);
        if ((Last is null && Days is null) || catalogue.ListOwn(owner, now, out var archived) is not [_, ..] own)
        {
            return null;
        }

        var exempt = ProtectedBackups.Of(own, Protection, archived);
        var old = own.ExceptBy(exempt.Pinned, one => one.Id).SkipLast(Last ?? 1)
            .Where(one => now - one.TakenAt > TimeSpan.FromDays(Days ?? 0))
            .ToList();
        var newestConsistent = own.FindLast(one => one.Consistent)?.Id;
        var newestWithKeys = own.FindLast(one => one.Keys > 0)?.Id;
        string?[] alwaysKept = [newestConsistent, newestWithKeys, exempt.FindPeak(own).Id, .. exempt.Held];
        foreach (var expired in old.ExceptBy(alwaysKept, one => one.Id))
        {
            catalogue.ListFolders($"{expired.Id}/").ForEach(catalogue.Delete);
        }

        // Find the backup from which on none has been deleted. Skip pinned ones: they outlive newer backups.
        var oldest = own.Except(old).ExceptBy(exempt.Pinned, one => one.Id).MinBy(one => one.TakenAt) ?? own[^1];
        var older = catalogue.ListFolders($"{owner.Name}-")
            .Where(BackupCatalogue.HasManifest)
            .Select(folder => folder.Key)
            .Where(id => owner.Owns(id) && !id.IsPinned && id.StartedAt < oldest.TakenAt);
        return new RetainedBackups(
            oldest.TakenAt,
            [.. older.Select(id => $"{id}").Except([oldest.Id])],
            [.. own.IntersectBy(exempt.Held, one => one.Id)]);
    }
}
