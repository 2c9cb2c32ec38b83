namespace Slotwise.Reconcilers.Writes;

/// <summary>The inputs of <see cref="CatchUpMachine"/>, other than the standby's stored write record.</summary>
public sealed record CatchUpFacts(DateTimeOffset Now, string ClusterUid)
{
    /// <summary>
    /// Whether the spec is invalid. The follower then gets no orders, so a catch-up would lock readers out for nothing.
    /// </summary>
    public bool IsSpecInvalid { get; init; }

    /// <summary>Whether a master with slots has the <see cref="PartialRestoreMarker"/>.</summary>
    public bool HasRestoreMarker { get; init; }

    /// <summary>The time of the follower's report; null without a report, like the next two properties.</summary>
    public DateTimeOffset? ReportedAt { get; init; }

    /// <summary>When the follower requested a catch-up: see <see cref="FollowReport.CatchesUpSince"/>.</summary>
    public DateTimeOffset? Request { get; init; }

    /// <summary>See <see cref="FollowReport.SyncedAt"/>.</summary>
    public DateTimeOffset? SyncedAt { get; init; }

    public bool IsFollowerReady { get; init; }

    /// <summary>Whether the current stage has not yet taken effect on the servers.</summary>
    public bool IsStagePending { get; init; }
}

/// <summary>An event that ends a stage of a catch-up, in which a standby copies its source's restore.</summary>
public enum CatchUpTrigger
{
    /// <summary>The follower requests a catch-up, or a further one.</summary>
    Asked,

    /// <summary>A shard has recovered from a file or a replica that holds a partial catch-up.</summary>
    FoundMark,

    /// <summary>The stage has taken effect on the servers.</summary>
    Done,

    /// <summary>The standby has received the complete restore.</summary>
    Arrived,

    /// <summary>The source or the follower has stopped, or following has ended, before a key changed.</summary>
    Withdrawn,
}
