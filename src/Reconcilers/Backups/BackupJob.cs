using System.Text.Json;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Json;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Backups;

/// <summary>Builds the Job for a RedisBackup, and detects an existing Job that is outdated.</summary>
public static class BackupJob
{
    public static V1Job Build(RedisCluster cluster, RedisBackup backup, JobObservation seen, bool isOpenShift)
    {
        var spec = cluster.Spec.Backup!;
        var exempt = ExemptionsOf(cluster, seen.Backups, seen.KeysLostAt);

        // The backup after a restore deletes nothing: the user may need the restore's source again, for more keys.
        var keep = seen.MayBeRestoredFrom || BackupAfterRestore.IsOne(backup) ? null : spec.Keep;
        var task = new JobTask(cluster.Metadata.NamespaceProperty!, cluster.Metadata.Name!, spec.Store)
        {
            ClusterCreatedAt = cluster.Metadata.CreationTimestamp!.Value,
            Keep = keep,
            Exemptions = exempt,
            IsPinned = backup.Spec.Pinned == true,
            Remark = seen.MayBeRestoredFrom ? "spec.backup.keep was suspended, as a restore may read from here" : null,
        };
        var job = JobObjects.Build(cluster, backup, task, seen.WithDefaultImage(spec.Job)!, isOpenShift);
        var pod = JsonSerializer.SerializeToNode(job.Spec!.Template!, KubernetesJson.Default.V1PodTemplateSpec)!;
        var retentionHash = keep is null
            ? null
            : ContentHash.Of($"{keep} {exempt.LostAt:O} {string.Join(' ', exempt.Pinned)}");
        var metadata = job.Metadata.With(
            JobAnnotations.InputHash.To(ContentHash.Of(pod)), JobAnnotations.RetentionHash.To(retentionHash));
        return StoreAffinity.Prefer(job with { Metadata = metadata }, task.Store, seen.MountedStores);
    }

    /// <summary>
    /// Whether to replace the Job. A pending Job is replaced after any change, a running one only if it might delete a
    /// backup that must be kept.
    /// </summary>
    public static bool IsOutdated(JobRun run, V1Job wanted)
    {
        return Differs(JobAnnotations.RetentionHash)
            || (!run.IsRunning && run.FinishedAt is null && Differs(JobAnnotations.InputHash));

        bool Differs(Annotation<string> annotation) =>
            annotation.Read(run.Job) is { } hash && hash != annotation.Read(wanted);
    }

    public static RetentionExemptions ExemptionsOf(
        RedisCluster? cluster, IReadOnlyList<RedisBackup> backups, DateTimeOffset? lostAt) => new(
        IdsOf(backups.Where(one => one.Spec.Pinned == true)),
        IdsOf(backups.Where(one => one is { Spec.Pinned: not true, Metadata.Generation: > 1 })),
        ReleasedBy(cluster),
        lostAt);

    public static IReadOnlyList<string> ReleasedBy(RedisCluster? cluster) =>
        RedisClusterAnnotations.ReleaseBackups.Read(cluster) ?? [];

    static string[] IdsOf(IEnumerable<RedisBackup> backups) =>
        [.. backups.Select(backup => JobReport.Of(backup)?.Backup?.Id).OfType<string>().Order(StringComparer.Ordinal)];
}
