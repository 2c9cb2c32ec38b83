using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Status;

/// <summary>Builds the status of a RedisRestore.</summary>
public static class RestoreStatus
{
    public const string Failed = "Failed";

    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Builds the status of a RedisRestore.</summary>
    /// <param name="run">The state of the restore; null before it has begun.</param>
    /// <param name="backup">The backup that the cluster still needs after its last restore; null if none.</param>
    public static RedisRestoreStatus Of(
        RequestedRestore request,
        RestoreRun? run,
        RedisCluster? cluster,
        BackupAfterRestore? backup,
        DateTimeOffset now)
    {
        var restore = request.Resource;
        var needsApproval = run is { Stage: RestoreStage.AwaitingApproval } && !run.IsApprovedBy(restore);
        var verdict = run switch
        {
            null => new Summary("Pending", DescribeWait(request, cluster))
            {
                StallReason = now - restore.Metadata.CreationTimestamp > StartTimeout ? "Pending" : null,
            },
            { Stage: RestoreStage.Ended } when backup is { IsComplete: false } && backup.Run == run.Id =>
                SummarizeUnsaved(restore, run, backup, now),
            { Stage: RestoreStage.Ended } => SummarizeFinished(restore, run),
            _ when needsApproval => new Summary(
                "AwaitingApproval",
                run.Preview!.Describe()
                + (run.ApprovalReason is null ? "" : $". It may be a repetition, as {run.ApprovalReason}")
                + $". To go on, run {RestoreCommands.Approve(NamespacedName.Of(restore), run.ApprovalToken)}"),
            _ => SummarizeRunning(run, cluster!),
        };
        List<V1Condition> conditions = [ToV1Condition(Conditions.Ready, verdict.State == JobReport.Completed)];
        conditions.AddRange(verdict.StallReason is null ? [] : [ToV1Condition(Conditions.Stalled, true)]);
        conditions.AddRange(IsFinal(verdict.State) ? [] : [ToV1Condition(Conditions.Reconciling, true)]);
        return new RedisRestoreStatus
        {
            ObservedGeneration = restore.Metadata.Generation,
            Conditions = conditions,
            State = verdict.State,
            Source = run?.Preview?.Source,
            Except = restore.Spec.Except,
            Added = run?.Preview?.Added,
            Changed = run?.Preview?.Changed,
            Deleted = run?.Preview?.Deleted,
            Kept = run?.Preview?.Kept,
            Approval = needsApproval ? run!.ApprovalToken : null,
            UndoBackup = run?.UndoBackup,
        };

        V1Condition ToV1Condition(string type, bool isTrue) => new()
        {
            Type = type,
            Status = $"{isTrue}",
            ObservedGeneration = restore.Metadata.Generation,
            Reason = verdict.StallReason ?? verdict.State,
            Message = verdict.Message,
            LastTransitionTime = restore.Status?.Conditions
                .FirstOrDefault(old => old.Type == type && old.Status == $"{isTrue}")?.LastTransitionTime ?? now,
        };
    }

    public static bool IsFinal(string? state) => state is JobReport.Completed or Failed;

    static string DescribeWait(RequestedRestore request, RedisCluster? cluster) =>
        cluster is null ? $"spec.cluster: there is no RedisCluster {request.Spec.Cluster} in this namespace"
        : request.AwaitsBackup ? $"RedisBackup {request.Spec.From.Backup} is not complete yet"
        : FindBlockingCondition(cluster)?.Message
            ?? (Find(cluster, Conditions.Ready) is { Status: "False" } unready
                ? $"waiting for the cluster ({unready.Reason})"
                : "waiting for the cluster");

    /// <summary>
    /// Builds the status of a running RedisRestore from the RedisCluster's Restoring condition, as only the cluster's
    /// reconcile sees the restore Job's progress.
    /// </summary>
    static Summary SummarizeRunning(RestoreRun run, RedisCluster cluster)
    {
        var shown = Find(cluster, Conditions.Restoring);
        var isHalf = shown?.Reason == "HalfRestored";
        var stall = run.IsSuspended ? FindBlockingCondition(cluster)
            : shown?.Reason == "Paused" || (isHalf && run.Stage == RestoreStage.Writing) ? shown
            : null;
        var message = (stall ?? (isHalf ? null : shown))?.Message ?? "waiting for the cluster";
        return new(run.Stage == RestoreStage.Checking ? "Checking" : "Running", message)
        {
            StallReason = stall?.Reason,
        };
    }

    /// <summary>
    /// Builds the status of a restore whose result is in no backup yet. It is not complete while a recovery would undo
    /// it. But clients already use the restored keys, so a backup that fails or takes long only adds a warning.
    /// </summary>
    static Summary SummarizeUnsaved(RedisRestore restore, RestoreRun run, BackupAfterRestore backup, DateTimeOffset now)
    {
        if (!backup.HasFailed && now - run.Since < BackupAfterRestore.AttemptTime)
        {
            return new("Running", $"clients have access again, and RedisBackup {backup.Name} saves the restored keys");
        }

        var state = backup.HasFailed ? $"has failed ({backup.Report!.Message}), and is retried" : "is not complete";
        var finished = SummarizeFinished(restore, run);
        return finished with
        {
            Message = $"no backup has the restored keys yet, as RedisBackup {backup.Name} {state}. {finished.Message}",
        };
    }

    static Summary SummarizeFinished(RedisRestore restore, RestoreRun run)
    {
        var cluster = new NamespacedName(restore.Metadata.NamespaceProperty!, restore.Spec.Cluster);
        var result = run.Result!;
        var undo = run.UndoBackup is { } id
            ? ". For the keys from before, run "
                + RestoreCommands.Exact(cluster, id, RestoreCommands.KeyOptionsOf(restore.Spec))
            : "";
        return result.Reason switch
        {
            JobReport.Completed => new(JobReport.Completed, result.Message),
            JobReport.Restored => new(JobReport.Completed, $"{run.Preview?.Source}: {result.Message}{undo}"),
            _ => new(Failed, result.Message) { StallReason = result.Reason },
        };
    }

    /// <summary>Returns the cluster's Paused or InvalidSpec condition, which keeps a restore from starting.</summary>
    static V1Condition? FindBlockingCondition(RedisCluster cluster) =>
        cluster.Status?.Conditions.FirstOrDefault(one => one.Reason is "Paused" or "InvalidSpec") is { } found
            ? found with { Message = $"RedisCluster {cluster.Metadata.Name}: {found.Message}" }
            : null;

    static V1Condition? Find(RedisCluster cluster, string type) =>
        cluster.Status?.Conditions.FirstOrDefault(condition => condition.Type == type);

    sealed record Summary(string State, string Message)
    {
        /// <summary>The reason of the Stalled condition; null if the user need not act.</summary>
        public string? StallReason { get; init; }
    }
}
