namespace Slotwise.Reconcilers.Writes;

/// <summary>The inputs of <see cref="RestoreMachine"/>, other than the cluster's stored write record.</summary>
public sealed record RestoreFacts(DateTimeOffset Now, string ClusterUid)
{
    /// <summary>Whether a master with slots has the <see cref="PartialRestoreMarker"/>; null if unknown.</summary>
    public bool? HasRestoreMarker { get; init; }

    /// <summary>Whether the user has accepted the partly restored keys as they are.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>
    /// Whether the Job's ACL user is gone from all responding servers, which has disconnected all the Job's pods.
    /// </summary>
    public bool IsJobLockedOut { get; init; }

    public bool HasServers { get; init; }

    /// <summary>Whether a server still restricts clients because of the restore.</summary>
    public bool RefusesClients { get; init; }

    /// <summary>Whether the cluster is ready for a Job to start the stage Checking.</summary>
    public bool CanCheck { get; init; }

    /// <summary>The run to start for the next RedisRestore; null if there is none.</summary>
    public RestoreRun? NextRun { get; init; }

    /// <summary>The spec of the recorded run's RedisRestore; null if it finished, changed or was deleted.</summary>
    public RedisRestoreSpec? Order { get; init; }

    public bool IsApproved { get; init; }

    /// <summary>Why the run must be aborted, regardless of its Job; null if it may continue.</summary>
    public JobReport? Cancellation { get; init; }

    /// <summary>What the next stage is waiting for; null if nothing.</summary>
    public string? Obstacle { get; init; }

    public RestoreSignal? Signal { get; init; }

    /// <summary>Why the run may be a repetition: see <see cref="RestoreRun.ApprovalReason"/>.</summary>
    public string? ApprovalReason { get; init; }

    public JobReport? JobReport { get; init; }

    public bool HasJobFinished { get; init; }

    /// <summary>Why the Job has no running pod, according to Kubernetes; null without a Job.</summary>
    public string? JobProblem { get; init; }

    /// <summary>How long no Job pod has been running in this stage; null while Jobs cannot be listed.</summary>
    public TimeSpan? Idle { get; init; }
}
