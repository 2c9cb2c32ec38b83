using Slotwise.Data.Catalogue;
using Slotwise.Reconcilers.Backups;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Backups;

/// <summary>Finds the Kubernetes resources that refer to one backup or may need it.</summary>
/// <param name="Place">The store's location; see <see cref="JobStores.PlaceOf"/>.</param>
sealed record BackupUses(
    BackupId Id, string Place, IReadOnlyList<RedisCluster> Clusters, IReadOnlyList<RedisBackup> Backups)
{
    /// <summary>Distinguishes same-named buckets (see <c>JobStores.ServerOf</c>). Null if unknown.</summary>
    public string? Server { get; init; }

    /// <summary>Whether the store is a local directory, which may be a mounted PVC.</summary>
    public bool IsDirectory { get; init; }

    public IReadOnlyList<RedisRestore> Restores { get; init; } = [];

    /// <summary>An unfinished RedisRestore that may read the backup, or may have taken it to allow an undo.</summary>
    public RedisRestore? OpenRestore => Restores.Where(RestoreRun.IsUnfinished).FirstOrDefault(MayNeed);

    /// <summary>
    /// A cluster with a restore in progress that may have taken this backup so that the restore can be undone. It is
    /// found even if the RedisRestore was deleted.
    /// </summary>
    public RedisCluster? RestoringCluster =>
        Clusters.FirstOrDefault(cluster => Id.IsPinned && MayHaveWritten(cluster) && IsRestoring(cluster));

    /// <summary>The RedisBackups that certainly refer to this backup: they name its ID and the same store.</summary>
    public IEnumerable<RedisBackup> Referrers => Backups.Where(one => IsThisStore(StoreOf(one), one));

    /// <summary>
    /// The RedisBackups with this backup's ID whose store may be the same under another address, or may hold a copy.
    /// </summary>
    public IEnumerable<RedisBackup> PossibleReferrers =>
        from one in Backups
        let store = StoreOf(one)
        where IsDirectory ? store?.Volume is not null : MayBeThisStore(store, one) && !IsThisStore(store, one)
        select one;

    /// <summary>
    /// Finds the RedisCluster in <paramref name="ns"/> that may have made this backup, judging by its name and store.
    /// Its retention policy would then cover the backup.
    /// </summary>
    public RedisCluster? FindOwner(string ns) => Clusters.FirstOrDefault(one =>
        NamespacedName.Of(one) == new NamespacedName(ns, Id.Owner.Name) && MayBeThisStore(one.Spec.Backup?.Store, one));

    /// <summary>
    /// Whether the cluster's status may still report this backup as the latest (lastBackupTime) after its files are
    /// deleted. That happens if there is no RedisBackup for it that could be marked as Expired.
    /// </summary>
    public bool MayBeLastGood(string ns) =>
        !Id.IsPinned && !Referrers.Any() && FindOwner(ns) is not null && !BackupsIn(ns).Any(
            one => JobReport.Of(one)?.Backup is { } made && made.Id != $"{Id}" && made.TakenAt > Id.StartedAt);

    /// <summary>Finds a cluster whose unfinished <c>spec.restoreFrom</c> may read this backup.</summary>
    public RedisCluster? FindRestoring(bool countsStalled) => Clusters.FirstOrDefault(cluster =>
        cluster is { Spec.RestoreFrom: { } source } and not { Status.Binding: not null }
        && (countsStalled || !IsStalled(cluster))
        && MayRead(cluster, source));

    public ProtectionOrders OrdersOf(string ns, DateTimeOffset? lostAt)
    {
        var exemptions = BackupJob.ExemptionsOf(FindOwner(ns), [.. BackupsIn(ns)], lostAt);

        // Leave out pins from this backup's RedisBackups: the delete command reports those with their own remedy.
        string[] named =
            [.. Referrers.Concat(PossibleReferrers).Where(one => one.Spec.Pinned == true).Select(_ => $"{Id}")];
        return new()
        {
            Pinned = [.. exemptions.Pinned.Except(named)],
            Unpinned = [.. exemptions.Unpinned, .. named],
            Released = exemptions.Released,
            LostAt = lostAt,
        };
    }

    /// <summary>
    /// Returns the status updates that deleting the backup requires: for RedisBackups that refer to its files, or that
    /// list it as held (exempt from retention after a loss of keys).
    /// </summary>
    public IEnumerable<RecordBackupResult> ListCorrections(string ns)
    {
        var referrers = Referrers.ToList();
        var hasOwner = FindOwner(ns) is { } owner
            && (referrers is not [] || IsThisStore(owner.Spec.Backup!.Store, owner));
        foreach (var backup in Backups)
        {
            var report = JobReport.Of(backup);
            var kept = report?.Kept;
            var listsAsHeld = hasOwner && kept?.Held?.Any(held => held.Id == $"{Id}") == true;
            kept = listsAsHeld ? kept! with { Held = [.. kept.Held!.Where(held => held.Id != $"{Id}")] } : kept;
            var refers = referrers.Contains(backup);
            if (refers || listsAsHeld)
            {
                report = !refers ? report! : new(JobReport.Expired, $"slotwise backup delete has deleted {Id}")
                {
                    DeletedBackupTime = report!.Backup!.TakenAt,
                };
                yield return new(ObjectReference.Of(backup), report with { Kept = kept });
            }
        }
    }

    static bool IsRestoring(RedisCluster cluster) =>
        cluster.Status?.Conditions.Any(condition => condition.Type == Conditions.Restoring) == true;

    static bool IsStalled(RedisCluster cluster) =>
        cluster.Status?.Conditions.Any(one => one is { Type: Conditions.Stalled, Status: "True" }) == true;

    bool MayHaveWritten(RedisCluster cluster) =>
        cluster.Metadata.Name == Id.Owner.Name && MayBeThisStore(cluster.Spec.Backup?.Store, cluster);

    bool MayNeed(RedisRestore restore)
    {
        var namesThisBackup = restore.Status?.Source == $"{Id}" || restore.Status?.UndoBackup == $"{Id}";
        var hasChosenSource = restore.Status?.Source is not null;
        return namesThisBackup || (!hasChosenSource && Clusters.Any(MayChooseThisBackup));

        bool MayChooseThisBackup(RedisCluster cluster) =>
            NamespacedName.Of(cluster) == NamespacedName.Of(restore) with { Name = restore.Spec.Cluster }
            && MayRead(cluster, restore.Spec.ToRestoreFrom(cluster.Spec.Backup?.Store));
    }

    IEnumerable<RedisBackup> BackupsIn(string ns) =>
        Backups.Where(one => one.Metadata.NamespaceProperty == ns && one.Spec.Cluster == Id.Owner.Name);

    /// <summary>Returns the RedisBackup's store if it stands for the backup being examined, or else null.</summary>
    BackupStore? StoreOf(RedisBackup backup) =>
        JobReport.Of(backup)?.Backup is { } made && made.Id == $"{Id}" ? made.Store : null;

    bool IsThisStore(BackupStore? store, IKubernetesObject user) =>
        MayBeThisStore(store, user) && JobStores.ServerOf(store!, user.Metadata.NamespaceProperty!) == Server;

    bool MayBeThisStore(BackupStore? store, IKubernetesObject user) =>
        store is not null && JobStores.PlaceOf(store, user.Metadata.NamespaceProperty!) == Place;

    /// <summary>
    /// Whether <c>spec.restoreFrom</c> may read this backup. If it asks for the latest one, any backup of that cluster
    /// may be meant, depending on when the restore began.
    /// </summary>
    bool MayRead(RedisCluster cluster, RedisClusterRestore source)
    {
        var ns = cluster.Metadata.NamespaceProperty!;
        if (source.Store is not { } store)
        {
            return Referrers.Concat(PossibleReferrers)
                .Any(one => one.Metadata.NamespaceProperty == ns && one.Metadata.Name == source.Backup);
        }

        var mayBeLatest = (source.Id ?? source.Time) == BackupCatalogue.Latest
            && (source.Cluster ?? Id.Owner.Name) == Id.Owner.Name;
        var names = source.Files ?? [mayBeLatest ? $"{Id}" : $"{source.Id}"];
        return names.Any(
            name => $"{JobStores.PlaceOf(store, ns)}/{name}/".StartsWith($"{Place}/{Id}/", StringComparison.Ordinal));
    }
}
