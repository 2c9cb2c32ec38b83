using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Backups;

/// <summary>
/// Terminates the pod of a failed backup or restore that a sidecar keeps running, so that Kubernetes retries. It sets a
/// deadline, because deleting the pod would lose its termination message and log.
/// </summary>
public sealed record TerminateFailedPod(ObjectReference Pod) : IObjectStep, IRepair
{
    public StepLabel Label => new("delete-failed-job-pod");

    public string Description => $"end the sidecars of pod {Pod}";

    public static bool IsNeeded(V1Pod pod) =>
        pod is { Metadata.DeletionTimestamp: null, Status: { Phase: "Running", ContainerStatuses: { } containers } }
        && containers.Any(one => one is { Name: JobObjects.Container, State.Terminated.ExitCode: not 0 })
        && containers.Any(one => one.State?.Running is not null);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await Pod.PatchAsync<V1Pod>(api, [], new() { ["activeDeadlineSeconds"] = 1 }, cancellationToken);
        return new StepOutcome(StepResult.Done, Description);
    }
}

/// <summary>Records the result of a RedisBackup in an annotation on it.</summary>
public sealed record RecordBackupResult(ObjectReference Backup, JobReport Report) : IObjectStep, IRepair
{
    public StepLabel Label => new("record-backup-result");

    public string Description => $"record on RedisBackup {Backup}: {Report.Reason}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var annotation = JobReport.Annotation.To(Report with { Resource = Backup.Name });
        await Backup.AnnotateAsync<RedisBackup>(api, annotation, cancellationToken);
        return Report.Backup is { Consistent: var isConsistent }
            ? StepOutcome.Done("BackedUp", $"RedisBackup {Backup}: {Report.Message}") with { IsWarning = !isConsistent }
            : Report.Reason == JobReport.Expired ? new StepOutcome(StepResult.Done, Description)
            : StepOutcome.Done("BackupFailed", $"RedisBackup {Backup}: {Report.Message}") with { IsWarning = true };
    }
}
