using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Restores;

/// <summary>
/// Runs the Job for <c>spec.restoreFrom</c> while clients are locked out. A new Job can always resume.
/// </summary>
public static class RestoreCluster
{
    const string Field = "spec.restoreFrom";

    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);
    static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(5);

    /// <summary>Plans the Job that loads <c>spec.restoreFrom</c> into a new cluster.</summary>
    /// <param name="isSettled">Whether the cluster has the shape that its spec asks for, which the Job awaits.</param>
    public static RuleResult Plan(ClusterView view, bool isSettled)
    {
        var state = RestoreState.Of(view);
        if (state.Orphans.Count > 0)
        {
            return RuleResult.Of(Remove(state.Orphans));
        }

        if (!state.IsLocked)
        {
            var opening = state.WasLocked || IsOpening(view) ? Wait("enabling writes for clients") : RuleResult.Nothing;

            // Keep the restore Job until its result is recorded in the credentials Secret.
            return opening with { Steps = Remove(state.WasLocked ? [] : state.Runs) };
        }

        if (view.Spec.RestoreFrom is not { } source)
        {
            var end = view.Observation.RestoreMarkers is [var marker, ..]
                ? Refuse("HalfRestored", $"is missing, and servers hold a part of {marker.Source}: put the field back, "
                    + "or delete the cluster and its PVCs")
                : Wait("the restore is being cancelled");
            return end with { Steps = Remove(state.Runs) };
        }

        if (view.Observation.Jobs is not { } jobs)
        {
            return Wait(view.Observation.Environment is null
                ? DescribeProgress(view) ?? "the restore has written no key yet"
                : "Jobs and RedisBackups are being read; if this lasts, install this release's CRDs and roles");
        }

        var backup = jobs.Source is null ? null : JobReport.Of(jobs.Source);
        if (source.Backup is { } name && backup?.Backup is null)
        {
            return jobs.Source is not null && backup is null
                ? AwaitBackup(view, jobs.Source)
                : Refuse("NoSuchBackup", $"RedisBackup {name} {(backup is null ? "does not exist" : "has no files")}: "
                    + "name one that kubectl get redisbackups.redis.slotwise.dev shows as Completed, "
                    + "or a store and an id");
        }

        var key = view.Observation.Key;
        var store = source.Store ?? backup!.Backup!.Store;
        var task = new JobTask(key.Namespace, key.Name, store)
        {
            Recovery = FindRecovery(view, store),
            Source = JobSource.Of(source, backup?.Backup),
            HasLoader = source.Time is not null,
            AllowsEviction = view.AllowsEviction,
        };
        return jobs.WithDefaultImage(source.Job) is { } settings
            ? EnsureJob(view, task, settings, isSettled)
            : Refuse(
                "JobImageUnknown", $"the operator does not run in a pod: set {Field}.job.image to a Slotwise image");
    }

    /// <summary>
    /// Annotates the PVCs as possibly partly restored during a restore, and clears that afterwards. The Secret that
    /// locks clients out is deleted with the cluster, but the PVCs may be reused by a new one.
    /// </summary>
    public static RuleResult AnnotateClaims(ClusterView view) => RestoreState.Of(view) is var state
        && (state.IsLocked || (state.Result is not null && !state.WasLocked))
            ? RuleResult.Of(
            [
                .. from claim in view.Observation.Objects.Claims
                   where RestoreState.MayBePartlyRestored.Read(claim) != state.IsLocked
                   select new AnnotateObject<V1PersistentVolumeClaim>(
                       ObjectReference.Of(claim),
                       RestoreState.MayBePartlyRestored.To(state.IsLocked),
                       $"record the {(state.IsLocked ? "start" : "end")} of the restore on PVC {claim.Metadata.Name}"),
            ])
            : RuleResult.Nothing;

    /// <summary>Describes the restored keys and bytes and the time left; null before the first key.</summary>
    public static string? DescribeProgress(ClusterView view) =>
        view.Observation.RestoreMarkers?.MaxBy(marker => marker.Bytes) is { } marker
            ? $"{marker.Keys:N0} of {Plural.WithSeparators(marker.TotalKeys, "key")} and {ByteText.Of(marker.Bytes)} "
                + $"of {ByteText.Of(marker.TotalBytes)} are restored"
                + (marker.SecondsLeft > 0 ? $", {marker.SecondsLeft} s left" : "")
            : null;

    /// <summary>Returns null if the cluster has no store in which a lost cluster may have left backups.</summary>
    static RecoveryTask? FindRecovery(ClusterView view, BackupStore source)
    {
        if (view.Spec.Backup?.Store is not { } own)
        {
            return null;
        }

        var cluster = view.Observation.Cluster;
        var isSame = (own.S3 is null, own.Azure is null) == (source.S3 is null, source.Azure is null)
            && StoreFingerprint.FolderOf(own) == StoreFingerprint.FolderOf(source);
        return new(cluster.Metadata.Uid!, RedisClusterAnnotations.ApproveRecovery.Read(cluster), isSame ? null : own);
    }

    /// <summary>
    /// Makes a restore wait until the RedisBackup that it names is complete. A RedisBackup that was reapplied from Git
    /// has lost its result, so it takes a new backup.
    /// </summary>
    static RuleResult AwaitBackup(ClusterView view, RedisBackup backup)
    {
        var why = backup.Spec.Cluster == view.Observation.Key.Name
            ? "is to back up this very cluster, so each waits for the other"
            : backup.Status?.Conditions.FirstOrDefault(one => one.Type == "Stalled") is { } stalled
                ? $"cannot start ({stalled.Message})"
            : null;
        return why is null
            ? Wait($"RedisBackup {backup.Metadata.Name} is not complete yet")
            : Refuse("NoSuchBackup", $"RedisBackup {backup.Metadata.Name} has no files, and {why}: name a store and an "
                + $"id that slotwise backup list shows, or remove {Field} to start empty");
    }

    static RuleResult EnsureJob(ClusterView view, JobTask task, JobSettings settings, bool isSettled)
    {
        var (seen, runs) = (view.Observation, RestoreState.Of(view).Runs);
        var inputs = $"{seen.Cluster.Metadata.Generation} {task.AllowsEviction} {task.Source!.Id} {settings.Image}"
            + (task.Recovery?.Approval is { } approval ? $" {approval}" : "");
        if (runs is not [var run, ..])
        {
            var secret = JobSecret.Find(seen.Key.Name, seen.Objects.Secrets);
            return isSettled && Credentials.Read(secret, Credentials.RestoreUser) is not null
                && seen.RestoreMarkers is not null && !seen.Jobs!.HasLivePod(seen.At)
                ? Start(task)
                : Wait("the restore waits for the cluster");
        }

        var isOutdated = JobAnnotations.InputHash.Read(run.Job) != inputs;
        var answer = run switch
        {
            { Report.Reason: "UnknownFormat" } when !isOutdated => Start(task with { HasLoader = true }),
            { IsRunning: true } => Wait(DescribeProgress(view) ?? "the files are being checked"),
            { Report: { } report } when !isOutdated => Refuse(report.Reason, report.Message),
            _ when run.IdleFor(seen.At) > StartTimeout && !isOutdated => Refuse("JobFailed", Explain(run, task)),
            _ => Wait(run.DescribeWait("restore", seen.At)),
        };
        var idleTime = (seen.At - run.FinishedAt) ?? (run.IsRunning ? null : run.IdleFor(seen.At));
        var isOver = isOutdated || run.IsStuckTerminating(seen.At) || idleTime > RetryDelay;
        return answer with { Steps = [.. answer.Steps, .. Remove(runs.Skip(isOver ? 0 : 1))] };

        RuleResult Start(JobTask started)
        {
            var job = JobObjects.Build(
                seen.Cluster, seen.Cluster, started, settings, seen.Environment?.IsOpenShift == true);

            // If archivers have mounted both PVCs, the source's decides.
            job = StoreAffinity.Prefer(job, started.OwnStore ?? started.Store, seen.Jobs!.MountedStores);
            job = StoreAffinity.Prefer(job, started.Store, seen.Jobs.MountedStores);
            job = job with { Metadata = job.Metadata.With(JobAnnotations.InputHash.To(inputs)) };
            return Wait($"Job {job.Metadata.Name} starts") with { Steps = [new CreateOnce<V1Job>(job)] };
        }
    }

    /// <summary>Returns why the Job does not run, with a way out if that may be the cluster's own PVC.</summary>
    static string Explain(JobRun run, JobTask task) =>
        task.OwnStore?.Volume is { } own
        && own != task.Store.Volume
        && run.Pods.Any(pod => pod.Status?.Phase == "Pending")
            ? $"{run.Problem.TrimEnd('.')}. The Job also mounts PVC {own.ClaimName}, to look for newer keys of an "
                + "earlier cluster. If it cannot, and you need no such keys, remove spec.backup until the restore ends"
            : run.Problem;

    /// <summary>
    /// Whether the restore Job's ACL user is still in the credentials Secret, from which it is removed only after all
    /// servers have deleted it.
    /// </summary>
    static bool IsOpening(ClusterView view) =>
        Credentials.CurrentPassword(view.Observation.CredentialsSecret, Credentials.RestoreUser) is not null;

    static IStep[] Remove(IEnumerable<JobRun> runs) =>
        [.. runs.Select(run => new DeleteJob(ObjectReference.Of(run.Job)))];

    static RuleResult Wait(string message) =>
        RuleResult.Of(new Wait("Restoring", message, TimeSpan.FromSeconds(2)) { BlocksReady = true });

    static RuleResult Refuse(string reason, string message) => RuleResult.Refuse(reason, $"{Field}: {message}");
}
