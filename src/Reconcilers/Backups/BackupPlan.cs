using Slotwise.Entities.Validation;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Backups;

/// <summary>Plans one reconcile of a cluster's backups. Backups run one at a time, oldest first.</summary>
public sealed class BackupPlan
{
    /// <summary>How many completed automatic RedisBackups are kept. The store is the actual catalogue.</summary>
    const int MaxCompleted = 30;
    const int MaxFailed = 3;

    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(10);

    /// <summary>How long a backup may wait while the cluster is being restored, or is copying another Redis.</summary>
    static readonly TimeSpan FillTimeout = TimeSpan.FromDays(1);

    /// <summary>How long to wait for a finished Job's report, as the pod cache may lag behind the Job cache.</summary>
    static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(30);

    readonly JobObservation _seen;
    readonly DateTimeOffset _now;
    readonly List<(RedisBackup Resource, JobReport? Report)> _backups;

    /// <param name="cluster">The RedisCluster; null if none has that name.</param>
    /// <param name="secret">The Secret that the cluster's Jobs mount, with their Redis credentials.</param>
    public BackupPlan(
        string name, RedisCluster? cluster, V1Secret? secret, JobObservation seen, DateTimeOffset now, bool isOpenShift)
    {
        _seen = seen;
        _now = now;
        _backups = [.. seen.Backups.Select(backup => (backup, JobReport.Of(backup)))];
        var open = _backups.Where(one => one is (Resource: { Metadata.DeletionTimestamp: null }, Report: null))
            .Select(one => one.Resource)
            .ToList();
        if (seen.Find(JobObjects.BackupName(name)) is { } run)
        {
            Current = open.Find(backup => run.Job.Metadata.IsControlledBy(backup.Metadata.Uid));
            var mayBuild = Current is not null && FindSpecError(name, cluster) is null;
            TrackJob(run, mayBuild ? BackupJob.Build(cluster!, Current!, seen, isOpenShift) : null);
        }
        else if (open is [var first, ..])
        {
            Current = first;
            Message = TryStart(name, cluster, secret, isOpenShift);
        }
        else if (cluster is not null && Credentials.Read(secret, Credentials.BackupUser) is not null)
        {
            Schedule(cluster, secret!.Metadata.CreationTimestamp!.Value);
        }

        Steps.AddRange(seen.Pods.Where(TerminateFailedPod.IsNeeded)
            .Select(pod => new TerminateFailedPod(ObjectReference.Of(pod))));
        var awaitsCluster = RequeueAfter is null && cluster?.Spec.Backup?.Schedule is not null;
        RequeueAfter = open.Count > 0 || awaitsCluster || Steps.Count > 0 ? TimeSpan.FromSeconds(2) : RequeueAfter;
        RemoveOldResources();
    }

    public List<IObjectStep> Steps { get; } = [];

    public TimeSpan? RequeueAfter { get; private set; }

    /// <summary>The backup that is running or next in line.</summary>
    public RedisBackup? Current { get; }

    public bool IsRunning { get; private set; }

    /// <summary>Whether the current backup has waited too long for its Job. It still starts when it can.</summary>
    public bool IsOverdue { get; private set; }

    /// <summary>A status message that says what the running or next RedisBackup is doing or waiting for.</summary>
    public string Message { get; private set; } = "";

    /// <summary>Whether retention has deleted the backup's files.</summary>
    public bool HasExpired(StoredBackup backup) =>
        _backups.Exists(later => later.Report?.Kept?.Excludes(backup) == true);

    /// <summary>
    /// Whether the new cluster <c>other</c> may be restoring from the backup store of <c>source</c>, so that no backup
    /// there may be deleted. Only its first day counts, so that a stalled restore cannot fill the store.
    /// </summary>
    public static bool MayRestoreFrom(RedisCluster other, RedisCluster source, DateTimeOffset now) =>
        other is { Spec.RestoreFrom: { } from } and not { Status.Binding: not null }
        && MayRead(other.Metadata, from.Store, ConditionOf(other, "Stalled")?.Status == "True", source, now);

    /// <summary>Whether an unfinished RedisRestore may be reading from the backup store of <c>source</c>.</summary>
    public static bool MayRestoreFrom(RedisRestore restore, RedisCluster source, DateTimeOffset now)
    {
        var isStalled = restore.Status?.Conditions.Any(condition => condition.Type == "Stalled") == true;
        return MayRead(restore.Metadata, restore.Spec.From.Store, isStalled, source, now);
    }

    /// <summary>
    /// Returns the step that creates an automatic RedisBackup. It has no owner reference, because a backup is needed
    /// most after its cluster is deleted.
    /// </summary>
    /// <param name="label">The label that says why the backup is made.</param>
    internal static CreateOnce<RedisBackup> Create(RedisCluster cluster, string name, string label)
    {
        var metadata = new V1ObjectMeta
        {
            Name = name,
            NamespaceProperty = cluster.Metadata.NamespaceProperty,
            Labels = new SortedDictionary<string, string> { [label] = cluster.Metadata.Name! },
        }.WithCommon(cluster.Spec);
        return new(new() { Metadata = metadata, Spec = new() { Cluster = cluster.Metadata.Name! } });
    }

    static bool MayRead(V1ObjectMeta reader, BackupStore? read, bool isStalled, RedisCluster source, DateTimeOffset now)
    {
        var isNeighbour = reader.NamespaceProperty == source.Metadata.NamespaceProperty;
        var own = source.Spec.Backup!.Store;
        var isRecent = now - reader.CreationTimestamp < TimeSpan.FromDays(1);
        return isRecent && (read is null ? isNeighbour : MayReach(read) && Overlaps(read));

        bool Overlaps(BackupStore store) => IsInside(store, own) || IsInside(own, store);

        // Whether the restore may be able to reach this cluster's backup store. From another namespace it cannot if the
        // store is a PVC, and it may have no access if it is stalled.
        bool MayReach(BackupStore store) =>
            (store.S3 is null, store.Azure is null) == (own.S3 is null, own.Azure is null)
            && (isNeighbour || (own.Volume is null && !isStalled));

        static bool IsInside(BackupStore inner, BackupStore outer) =>
            StoreFingerprint.FolderOf(inner).StartsWith(StoreFingerprint.FolderOf(outer), StringComparison.Ordinal);
    }

    static V1Condition? ConditionOf(RedisCluster? cluster, string type) =>
        cluster?.Status?.Conditions.FirstOrDefault(condition => condition.Type == type);

    /// <summary>Whether the operator has created the RedisBackup: on schedule, or after a restore.</summary>
    static bool IsAutomatic(RedisBackup backup) =>
        backup.Metadata.Labels?.ContainsKey(RedisClusterLabels.Scheduled) == true
        || BackupAfterRestore.IsOne(backup);

    /// <summary>
    /// Plans recording a backup Job's result on the RedisBackup, and deleting the Job. A finished Job is deleted only
    /// once the informer cache shows that result, so that no backup runs twice.
    /// </summary>
    void TrackJob(JobRun run, V1Job? wanted)
    {
        IsRunning = run.IsRunning || run.Report is not null;
        Message = run.Report is { IsTransient: true } failed ? $"the Job tries again, after: {failed.Message}"
            : IsRunning ? $"Job {run.Job.Metadata.Name} is running; its log shows the progress"
            : run.DescribeWait("backup", _now);
        var hasFailed = _now - run.FinishedAt > ReportTimeout
            || (!run.IsRunning && _now - run.ChangedAt > StartTimeout);
        if (Current is null)
        {
            Steps.Add(new DeleteJob(ObjectReference.Of(run.Job)));
        }
        else if (hasFailed || run.Report is { IsTransient: false })
        {
            Steps.Add(new RecordBackupResult(ObjectReference.Of(Current), run.Report ?? new("JobFailed", run.Problem)));
        }
        else if (wanted is not null && (BackupJob.IsOutdated(run, wanted) || run.IsStuckTerminating(_now)))
        {
            Steps.Add(new DeleteJob(ObjectReference.Of(run.Job)));
        }
    }

    string? FindSpecError(string name, RedisCluster? cluster)
    {
        if (cluster?.Spec.Backup is not { } spec)
        {
            return cluster is null
                ? $"spec.cluster: there is no RedisCluster {name} in this namespace: correct the name"
                : $"RedisCluster {name} has no store: set its spec.backup.store";
        }

        // A mistake elsewhere in the spec must not stop backups.
        RedisClusterValidation.TryValidate(cluster, out var errors);
        var error = errors.FirstOrDefault(one => one.Field.StartsWith("spec.backup", StringComparison.Ordinal)
            && one.Field is not ("spec.backup.schedule" or "spec.backup.timeZone"));
        return error is not null ? $"RedisCluster {name}: {error}"
            : _seen.WithDefaultImage(spec.Job) is null
                ? "the operator does not run in a pod: set spec.backup.job.image to an image of Slotwise"
            : null;
    }

    string TryStart(string name, RedisCluster? cluster, V1Secret? secret, bool isOpenShift)
    {
        // Do not start a backup while a standby is still copying its source. This only avoids a failed Job, as the Job
        // itself checks that the copy is complete.
        var following = ConditionOf(cluster, "Following")?.Reason;
        var isPartial =
            following is "Copying" or "FollowerStarting" || ConditionOf(cluster, "Promotable")?.Reason == "Copying";
        var obstacle = FindSpecError(name, cluster) switch
        {
            { } specError => specError,
            _ when Credentials.Read(secret, Credentials.BackupUser) is null =>
                $"RedisCluster {name} is not ready for its first backup: see its conditions",
            _ when _seen.IsRestoring => $"RedisCluster {name} is being restored: see its condition Restoring",
            _ when isPartial => $"RedisCluster {name} has only a part of its source's keys: see its conditions",
            _ => _seen.HasLivePod(_now) ? "the pod of an earlier Job is still terminating" : null,
        };
        if (obstacle is null)
        {
            Steps.Add(new CreateOnce<V1Job>(BackupJob.Build(cluster!, Current!, _seen, isOpenShift)));
        }

        // A backup's start timeout restarts when a restore finishes, because the backup may have been waiting for it.
        DateTimeOffset?[] times =
            [Current!.Metadata.CreationTimestamp, ConditionOf(cluster, "Restored")?.LastTransitionTime];
        var timeout = following == "Copying" || _seen.HasLivePod(_now) ? FillTimeout : StartTimeout;
        IsOverdue = obstacle is not null && _now - times.Max() > timeout;
        return obstacle ?? $"Job {JobObjects.BackupName(name)} starts";
    }

    /// <summary>
    /// Creates a scheduled backup when due. One covers all missed runs; runs during a backup are skipped.
    /// </summary>
    void Schedule(RedisCluster cluster, DateTimeOffset since)
    {
        var times = from one in _backups
                    where IsAutomatic(one.Resource)
                    let stored = one.Report?.Backup
                    select stored?.TakenAt.AddSeconds(stored.Seconds) ?? one.Resource.Metadata.CreationTimestamp!.Value;
        var (name, last) = (cluster.Metadata.Name!, times.Append(since).Max());

        // These timestamps come from other clocks, which may be behind. So skip a run whose RedisBackup already exists.
        var due = cluster.Spec.Backup?.NextAfter(last);
        while (due is { } time && _backups.Exists(one => one.Resource.Metadata.Name == NameAt(time)))
        {
            due = cluster.Spec.Backup!.NextAfter(time);
        }

        RequeueAfter = due is null ? null : TimeSpan.FromSeconds(Math.Clamp((due.Value - _now).TotalSeconds, 1, 600));
        if (due <= _now)
        {
            Steps.Add(Create(cluster, NameAt(due.Value), RedisClusterLabels.Scheduled));
        }

        string NameAt(DateTimeOffset time) => $"{name}-{time:yyyyMMdd-HHmm}";
    }

    void RemoveOldResources()
    {
        // Only a later RedisBackup's result shows that retention deleted a backup's files, and that resource will be
        // deleted too. So first record the expiry in an annotation on each expired RedisBackup that a user created.
        var expired = _backups.FindAll(one => one.Report?.Backup is { } stored && HasExpired(stored));
        Steps.AddRange(expired.Where(one => !IsAutomatic(one.Resource)).Select(one => new RecordBackupResult(
            ObjectReference.Of(one.Resource),
            new JobReport(JobReport.Expired, "spec.backup.keep has deleted the files"))));
        var finished = _backups.FindAll(one => IsAutomatic(one.Resource) && one.Report is not null);
        var held = (_seen.LastKept?.Held ?? []).Select(backup => backup.Id).ToList();
        var unprotected = finished.Where(one =>
            one is (Resource: { Spec.Pinned: not true }, Report: { Backup.Id: var id }) && !held.Contains(id));
        var oldFailed = finished.Where(one => one.Report!.Backup is null).SkipLast(MaxFailed);
        var oldCompleted = unprotected.SkipLast(MaxCompleted);

        // Keep the newest automatic RedisBackup even if it expired: the next run's time is computed from it.
        var oldExpired = finished.SkipLast(1).Intersect(expired);
        var old = oldFailed.Union(oldCompleted).Union(oldExpired).Select(one => ObjectReference.Of(one.Resource));
        Steps.AddRange(old.Select(one => new DeleteObject<RedisBackup>(one.Namespace, one.Name, one.Uid)));
    }
}
