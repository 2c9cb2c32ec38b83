using System.Text.Json;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Json;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Restores.Stages;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Restores;

/// <summary>Creates the Job that a running RedisRestore needs now, and deletes any other.</summary>
static class InPlaceJob
{
    static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    public static IStep[] Ensure(ClusterView view, RestoreRun? run)
    {
        var seen = view.Observation;
        var observed = run is { NeedsJob: true } ? new ObservedRun(view, run) : null;
        var wanted = observed?.Order is null || InvalidSpec.Of(view).Count > 0 ? null : Build(view, run!, observed);
        if (seen.Jobs?.Find(JobObjects.InPlaceName(seen.Key.Name)) is not { } live)
        {
            return wanted is not null && CanLogIn(seen) ? [new CreateOnce<V1Job>(wanted)] : [];
        }

        // A running Job is kept, even if an operator upgrade would build it differently. A successful one is kept until
        // its result is recorded.
        var isCorrected = wanted is not null
            && JobAnnotations.InputHash.Read(wanted) != JobAnnotations.InputHash.Read(live.Job);
        var isIdleWithoutSuccess = live is { IsRunning: false, Report: not { Reason: JobReport.Restored } };
        var isOver = isIdleWithoutSuccess
            && (isCorrected || live.IsStuckTerminating(seen.At) || seen.At - live.FinishedAt > RetryDelay);
        return observed?.Job is null || isOver ? [new DeleteJob(ObjectReference.Of(live.Job))] : [];
    }

    static bool CanLogIn(ClusterObservation seen) =>
        Credentials.CurrentPassword(seen.CredentialsSecret, RestoreGrant.User) is { } password
        && Credentials.Read(JobSecret.Find(seen.Key.Name, seen.Objects.Secrets), RestoreGrant.User) == password;

    /// <summary>
    /// Builds the restore Job; null if the backup store or the Job's image can no longer be determined.
    /// </summary>
    static V1Job? Build(ClusterView view, RestoreRun run, ObservedRun observed)
    {
        var seen = view.Observation;
        var spec = observed.Order!.Spec;
        var own = view.Spec.Backup;
        var source = spec.ToRestoreFrom(own?.Store);
        if ((source.Store ?? spec.WithKey(run.Backup?.Store)) is not { } store
            || seen.Jobs!.WithDefaultImage(source.Job ?? own?.Job) is not { } settings)
        {
            return null;
        }

        var loss = spec.From.Id == RedisRestoreSource.BeforeLoss ? KeyLossAnnotation.Of(seen.CredentialsSecret) : null;
        var task = new JobTask(seen.Key.Namespace, seen.Key.Name, store)
        {
            ClusterCreatedAt = seen.Cluster.Metadata.CreationTimestamp!.Value,
            Source = JobSource.Of(source, run.Backup),
            AllowsEviction = view.AllowsEviction,
            HasLoader = run.HasLoader,
            InPlace = new(run.Name, run.Id, run.IsExact, spec.Slots)
            {
                UndoStore = run.IsExact && spec.DryRun != true ? own?.Store : null,
                IsOwnBackup = spec.From is { Store: null, Cluster: null },
                LostAt = loss?.Lost?.Since ?? loss?.At,
                Except = spec.Except,
                IsDryRun = spec.DryRun,
                UsesBackupJob = source.Job is null && own is not null,
            },
        };
        var job = JobObjects.Build(seen.Cluster, seen.Cluster, task, settings, seen.Environment?.IsOpenShift == true);
        var pod = JsonSerializer.SerializeToNode(job.Spec!.Template!, KubernetesJson.Default.V1PodTemplateSpec)!;
        var inputHash = JobAnnotations.InputHash.To($"{observed.JobStamp} {ContentHash.Of(pod)}");
        job = StoreAffinity.Prefer(job, task.Store, seen.Jobs!.MountedStores);
        return job with { Metadata = job.Metadata.With(inputHash) };
    }
}
