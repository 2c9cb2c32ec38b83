using Slotwise.Data.Catalogue;
using Slotwise.Reconcilers.Backups;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Backups;

/// <summary>What the resources of a Kubernetes have to do with one backup.</summary>
/// <param name="Place">See <see cref="JobStores.PlaceOf"/>.</param>
sealed record BackupUses(
    BackupId Id, string Place, IReadOnlyList<RedisCluster> Clusters, IReadOnlyList<RedisBackup> Backups)
{
    /// <summary>See <see cref="JobStores.ServerOf"/>. Null if it is unknown.</summary>
    public string? Server { get; init; }

    /// <summary>A directory may be a mounted PVC.</summary>
    public bool IsDirectory { get; init; }

    /// <summary>The RedisBackups that claim the files.</summary>
    public IEnumerable<RedisBackup> Claimants => Backups.Where(one => IsHere(StoreOf(one), one));

    /// <summary>Those that claim either the files or a copy, as one store may have several addresses.</summary>
    public IEnumerable<RedisBackup> Doubtful =>
        from one in Backups
        let store = StoreOf(one)
        where IsDirectory ? store?.Volume is not null : MayBeHere(store, one) && !IsHere(store, one)
        select one;

    /// <summary>The cluster of a namespace whose retention may look after the backup.</summary>
    public RedisCluster? FindOwner(string ns) => Clusters.FirstOrDefault(one =>
        NamespacedName.Of(one) == new NamespacedName(ns, Id.Owner.Name) && MayBeHere(one.Spec.Backup?.Store, one));

    /// <summary>Whether a lastBackupTime may stay that of the backup, for lack of a RedisBackup.</summary>
    public bool MayBeLastGood(string ns) =>
        !Id.IsPinned && !Claimants.Any() && FindOwner(ns) is not null && !BackupsIn(ns).Any(
            one => JobReport.Of(one)?.Backup is { } made && made.Id != $"{Id}" && made.TakenAt > Id.StartedAt);

    /// <summary>A cluster whose restore has not ended, and may read the backup.</summary>
    public RedisCluster? FindRestoring(bool countsStalled) => Clusters.FirstOrDefault(cluster =>
        cluster is { Spec.RestoreFrom: { } source } and not { Status.Binding: not null }
        && (countsStalled || !IsStalled(cluster))
        && MayRead(cluster, source));

    public SpareOrders OrdersOf(string ns, DateTimeOffset? lostAt)
    {
        var spare = BackupJob.SpareOf(FindOwner(ns), [.. BackupsIn(ns)], lostAt);

        // The pin of a RedisBackup is an objection of its own, with another remedy.
        string[] named = [.. Claimants.Concat(Doubtful).Where(one => one.Spec.Pinned == true).Select(_ => $"{Id}")];
        return new()
        {
            Pinned = [.. spare.Pinned.Except(named)],
            Unpinned = [.. spare.Unpinned, .. named],
            Released = spare.Released,
            LostAt = lostAt,
        };
    }

    /// <summary>Corrects the reports that claim the files, or say that they are held.</summary>
    public IEnumerable<NoteResult> ListCorrections(string ns)
    {
        var claimants = Claimants.ToList();
        var hasOwner = FindOwner(ns) is { } owner && (claimants is not [] || IsHere(owner.Spec.Backup!.Store, owner));
        foreach (var backup in Backups)
        {
            var report = JobReport.Of(backup);
            var kept = report?.Kept;
            var saysHeld = hasOwner && kept?.Held?.Any(held => held.Id == $"{Id}") == true;
            kept = saysHeld ? kept! with { Held = [.. kept.Held!.Where(held => held.Id != $"{Id}")] } : kept;
            var claims = claimants.Contains(backup);
            if (claims || saysHeld)
            {
                report = !claims ? report! : new(JobReport.Expired, $"slotwise backup delete has deleted {Id}")
                {
                    DeletedBackupTime = report!.Backup!.TakenAt,
                };
                yield return new(ObjectReference.Of(backup), report with { Kept = kept });
            }
        }
    }

    static bool IsStalled(RedisCluster cluster) =>
        cluster.Status?.Conditions.Any(one => one is { Type: Conditions.Stalled, Status: "True" }) == true;

    IEnumerable<RedisBackup> BackupsIn(string ns) =>
        Backups.Where(one => one.Metadata.NamespaceProperty == ns && one.Spec.Cluster == Id.Owner.Name);

    /// <summary>Null for the RedisBackup of another id.</summary>
    BackupStore? StoreOf(RedisBackup backup) =>
        JobReport.Of(backup)?.Backup is { } made && made.Id == $"{Id}" ? made.Store : null;

    bool IsHere(BackupStore? store, IKubernetesObject user) =>
        MayBeHere(store, user) && JobStores.ServerOf(store!, user.Metadata.NamespaceProperty!) == Server;

    bool MayBeHere(BackupStore? store, IKubernetesObject user) =>
        store is not null && JobStores.PlaceOf(store, user.Metadata.NamespaceProperty!) == Place;

    /// <summary>Any backup may have been the latest when a restore began.</summary>
    bool MayRead(RedisCluster cluster, RedisClusterRestore source)
    {
        var ns = cluster.Metadata.NamespaceProperty!;
        if (source.Store is not { } store)
        {
            return Claimants.Concat(Doubtful)
                .Any(one => one.Metadata.NamespaceProperty == ns && one.Metadata.Name == source.Backup);
        }

        var mayBeLatest = source.Id == BackupCatalogue.Latest && (source.Cluster ?? Id.Owner.Name) == Id.Owner.Name;
        var names = source.Files ?? [mayBeLatest ? $"{Id}" : $"{source.Id}"];
        return names.Any(
            name => $"{JobStores.PlaceOf(store, ns)}/{name}/".StartsWith($"{Place}/{Id}/", StringComparison.Ordinal));
    }
}
