using Slotwise.Reconcilers.Backups;
using Slotwise.Reconcilers.State;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>What a cluster's status says of its backups and its restore.</summary>
static class BackupConditions
{
    /// <summary>The status remembers it for when RedisBackups are deleted. No decision depends on it.</summary>
    public static DateTimeOffset? LastTime(ClusterView view) => view.Spec.Backup is null ? null
        : new[] { LastGood(view)?.TakenAt, view.Observation.Cluster.Status?.LastBackupTime }.Max();

    public static IEnumerable<Condition> Judge(ClusterView view)
    {
        if (view.Spec.Backup is { } backup)
        {
            yield return JudgeAge(view, backup);
        }

        var restore = RestoreState.Of(view);
        if (restore.WasClosed)
        {
            yield return new(Restored, false, "Restoring", RestoreCluster.DescribeProgress(view) ?? "see Ready");
        }
        else if (view.Spec.RestoreFrom is not null)
        {
            var (reason, message) = restore.Result ?? new JobReport(
                "NotNew", "spec.restoreFrom fills only a new cluster: make one, or use slotwise import");
            yield return new(Restored, reason == JobReport.Restored, reason, message);
        }
    }

    /// <summary>A backup may be late by an hour or two periods, and by twice the time that the last one took.</summary>
    static Condition JudgeAge(ClusterView view, RedisClusterBackup backup)
    {
        var (seen, last) = (view.Observation, LastTime(view));
        var since = last ?? (Secret(view)?.Metadata ?? seen.Cluster.Metadata).CreationTimestamp ?? seen.At;
        var age = last is null ? "there is no good backup" : $"the last good backup is of {last:yyyy-MM-dd HH:mm} UTC";
        if (backup.Schedule is not null && backup.NextAfter(since) is null)
        {
            return new(BackupOverdue, true, "InvalidSchedule", $"{age}, and the schedule makes none: see Stalled");
        }

        if (backup.NextAfter(since) is { } due
            && Math.Min(3600, 2 * (backup.NextAfter(due) - due)?.TotalSeconds ?? 0) is var grace
            && seen.At > due.AddSeconds(grace + (2.0 * LastGood(view)?.Seconds ?? 0)))
        {
            var message = $"{age}, and one was due at {due:yyyy-MM-dd HH:mm} UTC: see kubectl describe redisbackups";
            return new(BackupOverdue, true, "TooOld", message);
        }

        return new(BackupOverdue, false, backup.Schedule is null ? "NoSchedule" : "OnSchedule", age);
    }

    static StoredBackup? LastGood(ClusterView view) => view.Observation.Jobs?.Backups
        .Select(backup => JobReport.Of(backup)?.Backup)
        .Where(backup => backup?.Identity == JobSecret.IdentityOf(view.Observation.Cluster, Secret(view)))
        .MaxBy(backup => backup!.TakenAt);

    static V1Secret? Secret(ClusterView view) =>
        JobSecret.Find(view.Observation.Key.Name, view.Observation.Objects.Secrets);
}
