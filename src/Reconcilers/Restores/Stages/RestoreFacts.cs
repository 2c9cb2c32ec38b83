namespace Slotwise.Reconcilers.Restores.Stages;

/// <summary>The observations of servers, Job and RedisRestore that drive the restore state machine.</summary>
public sealed record RestoreFacts(DateTimeOffset Now, string ClusterUid)
{
    /// <summary>
    /// Whether a master with slots has the function library that marks an unfinished restore; null if unknown.
    /// </summary>
    public bool? HasRestoreMarker { get; init; }

    /// <summary>Whether the user has chosen to keep the keys of an unfinished restore as they are.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>
    /// Whether the restore Job's ACL user is gone from all responding servers, which has disconnected its pods.
    /// </summary>
    public bool IsJobLockedOut { get; init; }

    /// <summary>Whether the backup after the last restore is complete, or the cluster has no store any more.</summary>
    public bool NeedsNoBackup { get; init; }

    public bool HasServers { get; init; }

    /// <summary>Whether a server still has the ACL rules that block clients during the restore.</summary>
    public bool RefusesClients { get; init; }

    /// <summary>Whether a restore Job may start its first stage, which counts what the restore would change.</summary>
    public bool CanCheck { get; init; }

    /// <summary>The initial state for the next RedisRestore in the queue; null if none is waiting.</summary>
    public RestoreRun? NextRun { get; init; }

    /// <summary>The spec of the RedisRestore being executed; null if it finished, changed or was deleted.</summary>
    public RedisRestoreSpec? Order { get; init; }

    public bool IsApproved { get; init; }

    /// <summary>Why the restore must be aborted, whatever its Job does; null if it may continue.</summary>
    public JobReport? Cancellation { get; init; }

    /// <summary>What keeps the restore from advancing to its next stage; null if nothing.</summary>
    public string? Obstacle { get; init; }

    public RestoreSignal? Signal { get; init; }

    /// <summary>Why the user must approve this restore, which may have run before; null if there is no need.</summary>
    public string? ApprovalReason { get; init; }

    public JobReport? JobReport { get; init; }

    public bool HasJobFinished { get; init; }

    /// <summary>Why the restore's Job has no running pod, according to Kubernetes; null without a Job.</summary>
    public string? JobProblem { get; init; }

    /// <summary>How long the restore has had no running Job pod in its stage; null if Jobs cannot be listed.</summary>
    public TimeSpan? Idle { get; init; }
}
