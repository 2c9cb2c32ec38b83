namespace Slotwise.Reconcilers.Writes;

/// <summary>All that <see cref="RestoreMachine"/> knows of a cluster besides its record.</summary>
public sealed record RestoreFacts(DateTimeOffset Now, string ClusterUid)
{
    /// <summary>Whether a master with slots has the <see cref="HalfMark"/>; null while that is unknown.</summary>
    public bool? IsMarked { get; init; }

    /// <summary>Whether the user takes half a restore as it is.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>
    /// Whether no server that answers has the Job's user. That has ended the connections of all its pods.
    /// </summary>
    public bool IsJobLockedOut { get; init; }

    public bool HasServers { get; init; }

    /// <summary>Whether a server still refuses clients what they may do without the restore.</summary>
    public bool RefusesClients { get; init; }

    /// <summary>Whether the cluster is ready for the Job of a check.</summary>
    public bool CanCheck { get; init; }

    /// <summary>That of the RedisRestore whose turn it is.</summary>
    public RestoreRun? NextRun { get; init; }

    /// <summary>Of the record's run; null if its RedisRestore has ended, or was deleted or changed.</summary>
    public RedisRestoreSpec? Order { get; init; }

    public bool IsApproved { get; init; }

    /// <summary>Why the run has to end, whatever its Job does.</summary>
    public JobReport? Cancellation { get; init; }

    /// <summary>What the cluster lacks for the next stage.</summary>
    public string? Obstacle { get; init; }

    public RestoreSignal? Signal { get; init; }

    /// <summary>See <see cref="RestoreRun.Doubt"/>.</summary>
    public string? Doubt { get; init; }

    public JobReport? JobReport { get; init; }

    public bool HasJobEnded { get; init; }

    /// <summary>What Kubernetes says of the Job; null without a Job.</summary>
    public string? JobTrouble { get; init; }

    /// <summary>For how long no pod has been at work in this stage; null while Jobs cannot be listed.</summary>
    public TimeSpan? Idle { get; init; }
}
