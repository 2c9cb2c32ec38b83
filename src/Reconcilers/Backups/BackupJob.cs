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
        var spare = SpareOf(cluster, seen.Backups, seen.KeysLostAt);
        var keep = seen.MayBeRead ? null : spec.Keep;
        var task = new JobTask(cluster.Metadata.NamespaceProperty!, cluster.Metadata.Name!, spec.Store)
        {
            ClusterCreatedAt = cluster.Metadata.CreationTimestamp!.Value,
            Keep = spare.Pinned is [] ? keep : null,
            KeepBesidePins = spare.Pinned is [] ? null : keep,
            Spare = spare,
            IsPinned = backup.Spec.Pinned == true,
            Remark = seen.MayBeRead ? "spec.backup.keep was suspended, as a restore may read from here" : null,
        };
        var job = JobObjects.Build(cluster, backup, task, seen.Complete(spec.Job)!, isOpenShift);
        var pod = JsonSerializer.SerializeToNode(job.Spec!.Template!, KubernetesJson.Default.V1PodTemplateSpec)!;
        var spared = keep is null ? null : ContentHash.Of($"{keep} {spare.LostAt:O} {string.Join(' ', spare.Pinned)}");
        var metadata = job.Metadata.With(JobAnnotations.MadeFrom.To(ContentHash.Of(pod)), JobAnnotations.Deletes.To(spared));
        return StoreAffinity.Prefer(job with { Metadata = metadata }, task.Store, seen.HeldStores);
    }

    /// <summary>
    /// Whether to replace the Job. A pending Job is replaced after any change, a running one only if it might delete a
    /// backup that must be kept.
    /// </summary>
    public static bool IsOutdated(JobRun run, V1Job wanted)
    {
        // Jobs of an earlier operator (commit f3a98a99) have "true" in this annotation instead of a hash.
        var isSpareChanged = JobAnnotations.Deletes.Read(run.Job) == "true"
            ? !JobAnnotations.Deletes.IsOn(wanted)
            : Differs(JobAnnotations.Deletes);
        return isSpareChanged || (!run.IsRunning && run.EndedAt is null && Differs(JobAnnotations.MadeFrom));

        bool Differs(Annotation<string> annotation) => annotation.Read(run.Job) is { } hash && hash != annotation.Read(wanted);
    }

    public static BackupsToSpare SpareOf(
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
