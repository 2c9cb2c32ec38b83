namespace Slotwise.Reconcilers.Backups;

/// <summary>Computes the status of a RedisBackup.</summary>
public static class BackupStatus
{
    /// <param name="refusal">Why the API server rejected the Job; null if it did not.</param>
    public static RedisBackupStatus Of(RedisBackup backup, BackupPlan plan, string? refusal, DateTimeOffset now)
    {
        var report = JobReport.Of(backup);
        var stored = report?.Backup;
        var (state, message) = report switch
        {
            null when backup.Metadata.Uid != plan.Current?.Metadata.Uid =>
                ("Pending", $"an earlier backup comes first{(plan.IsOverdue ? $", and waits: {plan.Message}" : "")}"),
            null => (plan.IsRunning ? "Running" : "Pending", refusal ?? plan.Message),
            { Reason: JobReport.Expired } => (JobReport.Expired, report.Message),
            _ when stored is not null && plan.HasExpired(stored) =>
                (JobReport.Expired, "spec.backup.keep has deleted the files"),
            _ => (stored is null ? "Failed" : JobReport.Completed, report.Message),
        };
        var isStalled = state == "Failed" || (report is null && (plan.IsOverdue || refusal is not null));
        return new RedisBackupStatus
        {
            ObservedGeneration = backup.Metadata.Generation,
            Conditions =
            [
                // An expired backup is Ready, as there is nothing to wait for. Stalled precedes Reconciling, because
                // kstatus uses the first of them that is True.
                Condition("Ready", state is JobReport.Completed or JobReport.Expired),
                .. isStalled ? [Condition("Stalled", true)] : Array.Empty<V1Condition>(),
                .. report is null ? [Condition("Reconciling", true)] : Array.Empty<V1Condition>(),
            ],
            State = state,
            Id = stored?.Id,
            TakenAt = stored?.TakenAt,
            Consistent = stored?.Consistent,
            Verified = stored?.Verified,
            Keys = stored?.Keys,
            Size = stored is null ? null : ByteText.Of(stored.Bytes),
            Duration = stored is null ? null : $"{stored.Seconds}s",
        };

        V1Condition Condition(string type, bool isTrue) => new()
        {
            Type = type,
            Status = $"{isTrue}",
            ObservedGeneration = backup.Metadata.Generation,
            Reason = state == "Failed" ? report!.Reason : state,
            Message = message,
            LastTransitionTime = backup.Status?.Conditions
                .FirstOrDefault(old => old.Type == type && old.Status == $"{isTrue}")?.LastTransitionTime ?? now,
        };
    }
}
