namespace Slotwise.Reconcilers.Writes;

/// <summary>All that <see cref="CatchUpMachine"/> knows of a standby besides its record.</summary>
public sealed record CatchUpFacts(DateTimeOffset Now, string ClusterUid)
{
    /// <summary>The follower gets no orders then, so readers would be kept out for nothing.</summary>
    public bool IsSpecInvalid { get; init; }

    /// <summary>Whether a master with slots has the <see cref="HalfMark"/>.</summary>
    public bool IsMarked { get; init; }

    /// <summary>Null without a report, like the next two.</summary>
    public DateTimeOffset? ReportedAt { get; init; }

    /// <summary>See <see cref="FollowReport.CatchesUpSince"/>.</summary>
    public DateTimeOffset? Request { get; init; }

    /// <summary>See <see cref="FollowReport.SyncedAt"/>.</summary>
    public DateTimeOffset? SyncedAt { get; init; }

    public bool IsFollowerReady { get; init; }

    /// <summary>Whether the servers do not show the effect of the stage yet.</summary>
    public bool IsHeldUp { get; init; }
}

/// <summary>What ends a stage of a catch-up.</summary>
public enum CatchUpTrigger
{
    /// <summary>The follower asks for one, or for another one.</summary>
    Asked,

    /// <summary>A shard has come back from a file or a replica of the middle of a catch-up.</summary>
    FoundMark,

    /// <summary>The servers show the effect of the stage.</summary>
    Done,

    /// <summary>The standby has the whole restore.</summary>
    Arrived,

    /// <summary>The source, the follower or the following has ended before a key changed.</summary>
    Withdrawn,
}
