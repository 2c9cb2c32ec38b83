using Slotwise.Reconcilers.Backups;
using Slotwise.Reconcilers.Following;
using Slotwise.Reconcilers.Restores;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.WriteAccess;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>Builds the conditions about a cluster's backups and restores.</summary>
public static class BackupConditions
{
    /// <summary>Returns the last good backup's time, even if its RedisBackup is gone. It drives no decision.</summary>
    public static DateTimeOffset? LastTime(ClusterView view) => view.Spec.Backup is null ? null
        : new[] { LastGood(view)?.TakenAt, RememberedTime(view) }.Max();

    public static IEnumerable<Condition> Build(ClusterView view)
    {
        if (view.Spec.Backup is { } backup)
        {
            yield return BuildOverdue(view, backup);
        }

        if (BuildHeld(view) is { } holds)
        {
            yield return holds;
        }

        if (RestoreInPlace.DescribePause(view) is { } pause)
        {
            yield return new(Restoring, true, "Paused", pause);
        }
        else if (RestoreInPlace.DescribeStall(view) is { } stall)
        {
            yield return new(Restoring, true, "HalfRestored", stall);
        }
        else if (WriteState.Of(view).Current.Restore is { IsActive: true } run)
        {
            yield return new(Restoring, true, "Running", RestoreInPlace.Describe(view, run));
        }
        else if (MarkCatchUp.Describe(view) is { } catchUp)
        {
            yield return new(Restoring, true, "Running", catchUp);
        }

        var restore = RestoreState.Of(view);
        if (restore.WasLocked)
        {
            yield return new(Restored, false, "Restoring", RestoreCluster.DescribeProgress(view) ?? "see Ready");
        }
        else if (view.Spec.RestoreFrom is not null)
        {
            var reason = restore.Result?.Reason ?? "NotNew";
            var hasRun = reason is JobReport.Restored or JobReport.StartedEmpty;
            string?[] parts = [hasRun ? restore.Result!.Message : null, WarnAboutRestore(view)?.Message];
            var message = parts.OfType<string>().DefaultIfEmpty("spec.restoreFrom acts when the cluster is recreated");
            yield return new(Restored, reason == JobReport.Restored, reason, string.Join("; ", message));
        }
    }

    public static Condition? WarnAboutRestore(ClusterView view) =>
        AdviseOnRestore(view)?.ToCondition(SpecWarning, ". ");

    /// <summary>Returns the warning for an overdue backup schedule.</summary>
    public static Advice AdviseOnAge(ClusterView view, RedisClusterBackup backup)
    {
        var age = DescribeAge(view);
        return FindDue(view, backup) is { } due
            ? new(
                "TooOld",
                $"{age}, and one was due at {due:yyyy-MM-dd HH:mm} UTC",
                "see kubectl describe redisbackups.redis.slotwise.dev")
            : new("InvalidSchedule", $"{age}, and the schedule starts no backup", "see Stalled");
    }

    /// <summary>Returns a warning if <c>spec.restoreFrom</c> was skipped or missed better data; else null.</summary>
    public static Advice? AdviseOnRestore(ClusterView view) =>
        view.Spec.RestoreFrom is { } source && RestoreState.Of(view) is { WasLocked: false } restore
            ? new RecoveryAdvice(view, source, restore.Result).Find()
            : null;

    static Condition? BuildHeld(ClusterView view)
    {
        var cluster = view.Observation.Cluster;
        if (view.Spec.Backup is not { Keep: not null, Store: var store }
            || view.Observation.Jobs?.LastKept is not { Held: { } all } kept
            || kept.Series != KeptBackups.SeriesIdOf(JobSecret.IdentityOf(cluster, Secret(view)), store)
            || all.ExceptBy(BackupJob.ReleasedBy(cluster), one => one.Id).ToList() is not [_, ..] held)
        {
            return null;
        }

        var (ns, name) = view.Observation.Key;
        return new(
            BackupHeld,
            true,
            "KeysFell",
            "keys were lost or fell sharply, so spec.backup.keep does not delete "
            + $"{string.Join(", ", held.Select(one => $"{one.Id} ({Plural.WithSeparators(one.Keys, "key")})"))}. "
            + "To release them, run "
            + $"kubectl annotate rediscluster.redis.slotwise.dev {name} -n {ns} --overwrite "
            + $"{RedisClusterAnnotations.ReleaseBackups}={string.Join(',', all.Select(one => one.Id))}");
    }

    /// <summary>
    /// Builds the BackupOverdue condition. A backup may be late by an hour or two schedule periods, whichever is less,
    /// plus twice the time that the last backup took.
    /// </summary>
    static Condition BuildOverdue(ClusterView view, RedisClusterBackup backup)
    {
        var isOverdue = backup.Schedule is not null;
        if (FindDue(view, backup) is { } due)
        {
            var grace = Math.Min(3600, 2 * (backup.NextAfter(due) - due)?.TotalSeconds ?? 0);
            isOverdue = view.Observation.At > due.AddSeconds(grace + (2.0 * LastGood(view)?.Seconds ?? 0));
        }

        return isOverdue
            ? AdviseOnAge(view, backup).ToCondition(BackupOverdue, ": ")
            : new(BackupOverdue, false, backup.Schedule is null ? "NoSchedule" : "OnSchedule", DescribeAge(view));
    }

    static DateTimeOffset? FindDue(ClusterView view, RedisClusterBackup backup)
    {
        var created = (Secret(view)?.Metadata ?? view.Observation.Cluster.Metadata).CreationTimestamp;
        return backup.NextAfter(LastTime(view) ?? created ?? view.Observation.At);
    }

    static string DescribeAge(ClusterView view) => LastTime(view) is { } last
        ? $"the last good backup is of {last:yyyy-MM-dd HH:mm} UTC"
        : "no backup has completed yet";

    /// <summary>
    /// Returns <c>status.lastBackupTime</c>, or null if that backup has been deleted. Times are compared to the second.
    /// </summary>
    static DateTimeOffset? RememberedTime(ClusterView view)
    {
        var remembered = view.Observation.Cluster.Status?.LastBackupTime;
        var deleted = view.Observation.Jobs?.Backups.Select(backup => JobReport.Of(backup)?.DeletedBackupTime) ?? [];
        return deleted.Any(time => time?.ToUnixTimeSeconds() == remembered?.ToUnixTimeSeconds()) ? null : remembered;
    }

    static StoredBackup? LastGood(ClusterView view) => view.Observation.Jobs?.Backups
        .Select(backup => JobReport.Of(backup)?.Backup)
        .Where(backup => backup?.Identity == JobSecret.IdentityOf(view.Observation.Cluster, Secret(view)))
        .MaxBy(backup => backup!.TakenAt);

    static V1Secret? Secret(ClusterView view) =>
        JobSecret.Find(view.Observation.Key.Name, view.Observation.Objects.Secrets);
}
