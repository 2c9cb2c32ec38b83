namespace Slotwise.Reconcilers.State;

/// <summary>The backups and Jobs of one cluster.</summary>
/// <param name="Backups">The cluster's RedisBackups, oldest first.</param>
/// <param name="OperatorImage">The operator's own image; null if the operator does not run in a pod.</param>
public sealed record JobObservation(IReadOnlyList<RedisBackup> Backups, string? OperatorImage)
{
    public IReadOnlyList<V1Job> Jobs { get; init; } = [];

    public IReadOnlyList<V1Pod> Pods { get; init; } = [];

    /// <summary>The RedisBackup that <c>spec.restoreFrom</c> names.</summary>
    public RedisBackup? Source { get; init; }

    /// <summary>The cluster's RedisRestores, the oldest first; null while they cannot be listed.</summary>
    public IReadOnlyList<RequestedRestore>? Restores { get; init; }

    /// <summary>Whether the cluster is being restored or only partly restored, so that no backup may start.</summary>
    public bool IsRestoring { get; init; }

    /// <summary>The backup PVCs that this namespace's archiver pods mount, as the hashes in their labels.</summary>
    public IReadOnlyList<string> MountedStores { get; init; } = [];

    /// <summary>Whether another cluster may be restoring from these backups, which suspends retention.</summary>
    public bool MayBeRestoredFrom { get; init; }

    /// <summary>When the cluster last lost keys, as recorded on its credentials Secret; null if never.</summary>
    public DateTimeOffset? KeysLostAt { get; init; }

    /// <summary>The backups that retention kept, according to the latest backup Job that reported them.</summary>
    public KeptBackups? LastKept =>
        Backups.Reverse().Select(backup => JobReport.Of(backup)?.Kept).FirstOrDefault(kept => kept is not null);

    public JobRun? Find(string name) => Jobs.FirstOrDefault(job => job.Metadata.Name == name) is { } job
        ? new JobRun(job, [.. Pods.Where(pod => pod.Metadata.IsControlledBy(job.Metadata.Uid))])
        : null;

    /// <summary>Whether a Job's pod may still run. On a lost node, it counts until its grace period ends.</summary>
    public bool HasLivePod(DateTimeOffset now) => Pods.Any(pod =>
        pod.Status?.Phase is not ("Succeeded" or "Failed") && !(pod.Metadata.DeletionTimestamp < now)
        && pod.Metadata.Labels?.ContainsKey(RedisClusterLabels.Relay) != true);

    /// <summary>Returns the settings, defaulting the image to the operator's; null if no image is known.</summary>
    public JobSettings? WithDefaultImage(JobSettings? given) =>
        (given?.Image ?? OperatorImage) is { } image ? (given ?? new()) with { Image = image } : null;
}

/// <summary>A Job with its pods. Kubernetes replaces a pod that was killed.</summary>
public sealed record JobRun(V1Job Job, IReadOnlyList<V1Pod> Pods)
{
    /// <summary>The report in the termination message of the newest pod that left one.</summary>
    public JobReport? Report =>
        Containers.Select(one => JobReport.Parse(one?.State?.Terminated?.Message)).OfType<JobReport>().LastOrDefault();

    /// <summary>Whether a pod is running. Deleted pods are ignored: on a lost node they stay Running.</summary>
    public bool IsRunning =>
        Pods.Any(pod => pod.Metadata.DeletionTimestamp is null && ContainerOf(pod)?.State?.Running is not null);

    /// <summary>When Kubernetes marked the Job as Failed or Complete; null until then.</summary>
    public DateTimeOffset? FinishedAt => FinalCondition?.LastTransitionTime;

    /// <summary>When the Job was created or one of its pods last was created, scheduled or terminated.</summary>
    public DateTimeOffset? ChangedAt => Pods.Select(pod => pod.Metadata.CreationTimestamp)
        .Concat(Containers.Select(container => container?.State?.Terminated?.FinishedAt))
        .Concat(Pods.Select(pod => pod.Metadata.DeletionTimestamp))
        .Concat(Pods.Select(SchedulingWait.ScheduledAt))
        .Append(Job.Metadata.CreationTimestamp)
        .Max();

    /// <summary>A message that explains, from the Job's and pods' statuses, why no pod is running.</summary>
    public string Problem => $"Job {Job.Metadata.Name}: " + Containers.LastOrDefault()?.State switch
    {
        { Terminated.Reason: "OOMKilled" } => "its pod ran out of memory: raise job.resources.limits.memory",
        { Terminated.Message: { } log } when log.Contains(JobObjects.VersionOption, StringComparison.Ordinal) =>
            $"its image is not Slotwise {JobObjects.Version}, like the operator: remove job.image, or update it",
        { Terminated: { } exit } =>
            $"its pod terminated with exit code {exit.ExitCode} {exit.Message?.Split('\n')[0]}".Trim(),
        { Waiting: { } wait } => wait.Message ?? "its pod is still being created: check the pod's events and volumes",
        _ => FinalCondition?.Message
            ?? Pods.SelectMany(pod => pod.Status?.Conditions ?? []).LastOrDefault(one => one.Status == "False")?.Message
            ?? "it has no pod yet: check the Job's events for a quota or a missing service account",
    };

    /// <summary>
    /// Returns how long none of a Job's pods has been created, scheduled or terminated, to detect a stuck Job. If a pod
    /// needs a new node, the time allowed for a node autoscaler is subtracted.
    /// </summary>
    public TimeSpan? IdleFor(DateTimeOffset now) =>
        now - ChangedAt - (Pods.Any(SchedulingWait.NeedsNewNode) ? SchedulingWait.Timeout : TimeSpan.Zero);

    /// <summary>Whether the last pod is stuck terminating on a lost node, so Kubernetes starts no other.</summary>
    public bool IsStuckTerminating(DateTimeOffset now) => FinalCondition is null
        && Pods.MaxBy(pod => pod.Metadata.CreationTimestamp) is { Status.Phase: not ("Succeeded" or "Failed") } last
        && last.Metadata.DeletionTimestamp < now;

    /// <summary>
    /// Describes why a Job's pod is not running yet: a plain "waiting" message during a normal start, else the
    /// <see cref="Problem"/> that Kubernetes reports.
    /// </summary>
    public string DescribeWait(string kind, DateTimeOffset now) =>
        NormalStartup.IsRecent(now - Job.Metadata.CreationTimestamp)
        && FinalCondition is null
        && Pods.All(NormalStartup.HasNoProblems)
            ? $"waiting for the {kind} Job's pod"
            : Problem;

    V1Condition? FinalCondition =>
        Job.Status?.Conditions?.FirstOrDefault(one => one is { Type: "Failed" or "Complete", Status: "True" });

    IEnumerable<V1ContainerStatus?> Containers =>
        Pods.OrderBy(pod => pod.Metadata.CreationTimestamp).Select(ContainerOf);

    static V1ContainerStatus? ContainerOf(V1Pod pod) =>
        pod.Status?.ContainerStatuses?.FirstOrDefault(container => container.Name == JobObjects.Container);
}
