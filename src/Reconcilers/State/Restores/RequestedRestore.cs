using Slotwise.Entities.Validation;

namespace Slotwise.Reconcilers.State;

/// <summary>A RedisRestore, with the checks that can keep it from starting.</summary>
/// <param name="Source">The RedisBackup that <c>spec.from.backup</c> names.</param>
public sealed record RequestedRestore(RedisRestore Resource, RedisBackup? Source)
{
    public RedisRestoreSpec Spec => Resource.Spec;

    public bool IsUnfinished => RestoreRun.IsUnfinished(Resource);

    public StoredBackup? Backup => Source is null ? null : JobReport.Of(Source)?.Backup;

    public bool AwaitsBackup => Source is not null && JobReport.Of(Source) is null;

    /// <summary>Returns the result if the restore finishes or fails without a Job; null if it may run.</summary>
    /// <param name="secret">The cluster's credentials Secret.</param>
    public JobReport? FindEarlyResult(RedisCluster cluster, V1Secret? secret, JobObservation jobs)
    {
        var record = WriteRecord.Read(secret);
        var error = RedisRestoreRules.Check(Spec, cluster.Spec.Backup?.Store).FirstOrDefault() ?? CheckSlots();
        return Spec switch
        {
            _ when record?.CompletedRestores?.Contains(Resource) == true => new JobReport(
                JobReport.Completed,
                $"already done: {Spec.Cluster} has completed a RedisRestore of this name and spec before, so no key "
                + "has changed now. To restore again, give it another name"),
            _ when record?.Stage is FollowStage.Following or FollowStage.Cleaning => new JobReport(
                "ClusterFollows",
                $"spec.cluster: {Spec.Cluster} follows another Redis: restore into that one, or promote it first"),
            _ when error is not null => new JobReport("InvalidSpec", $"{error}"),
            { From.Backup: { } name } when Backup is null && !AwaitsBackup => new JobReport(
                "NoSuchBackup",
                $"spec.from.backup: RedisBackup {name} {(Source is null ? "does not exist" : "has no files")}: name "
                + "one that kubectl get redisbackups.redis.slotwise.dev shows as Completed, or an id"),
            { From.Id: RedisRestoreSource.BeforeLoss } when KeyLossAnnotation.Of(secret) is null => new JobReport(
                "NoSuchBackup",
                $"spec.from.id: {Spec.From.Id}: no loss of keys is recorded: name another id, or wait until the lost "
                + "slots are served empty"),
            _ when jobs.WithDefaultImage(Spec.From.Job ?? cluster.Spec.Backup?.Job) is null => new JobReport(
                "JobImageUnknown", "the operator runs in no pod: name an image of Slotwise in spec.from.job.image"),
            _ => record?.Restore is { Stage: not RestoreStage.Ended }
                ? null
                : RefuseIfPartlyRestored(record?.PartialRestore, cluster),
        };
    }

    /// <summary>Rejects a restore into a partly restored cluster unless it replaces all affected keys.</summary>
    public JobReport? RefuseIfPartlyRestored(PartialRestore? partialRestore, RedisCluster cluster) =>
        partialRestore is null || Spec.DryRun == true || partialRestore.IsReplacedBy(Spec) ? null : new JobReport(
            "HalfRestored",
            "the cluster is only partly restored, so a restore needs mode Exact, for the same keys or all keys. "
            + partialRestore.DescribeRemedies(NamespacedName.Of(cluster)));

    FieldError? CheckSlots()
    {
        var error = new FieldError(
            "spec.slots", string.Concat(Spec.Slots?.Take(100) ?? []), "must be slots from 0 to 16383, as in 0-99,200");
        try
        {
            return Spec.Slots is { } text && SlotSet.Parse(text).IsEmpty ? error : null;
        }
        catch (FormatException)
        {
            return error;
        }
    }
}
