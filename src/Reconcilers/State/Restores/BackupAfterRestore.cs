namespace Slotwise.Reconcilers.State;

/// <summary>
/// The backup that a cluster still needs after a restore in the mode Exact. Until it is complete, the newest backup has
/// the keys from before that restore, so a recovery would undo it.
/// </summary>
/// <param name="Run">The ID of the restore's run.</param>
/// <param name="Name">The RedisBackup's name. It follows from the run, so no operator can create a second.</param>
/// <param name="Resource">The RedisBackup; null if it does not exist.</param>
public sealed record BackupAfterRestore(string Run, string Name, RedisBackup? Resource)
{
    /// <summary>How long an attempt lasts at least, and how long the RedisRestore waits for the first.</summary>
    public static readonly TimeSpan AttemptTime = TimeSpan.FromMinutes(15);

    /// <summary>The RedisBackup's result; null until it has finished.</summary>
    public JobReport? Report => Resource is null ? null : JobReport.Of(Resource);

    public bool IsComplete => Report is { Backup: not null } or { Reason: JobReport.Expired };

    public bool HasFailed => Report is not null && !IsComplete;

    public static bool IsOne(RedisBackup backup) =>
        backup.Metadata.Labels?.ContainsKey(RedisClusterLabels.AfterRestore) == true;

    /// <summary>Returns null if the record calls for no such backup, or the RedisBackups cannot be listed.</summary>
    public static BackupAfterRestore? Find(string cluster, WriteRecord? record, JobObservation? jobs)
    {
        if (record?.UnsavedRestore is not { } run || jobs is null)
        {
            return null;
        }

        var name = $"{cluster}-after-restore-{string.Concat(run.Take(10))}";
        return new(run, name, jobs.Backups.FirstOrDefault(backup => backup.Metadata.Name == name));
    }
}
