namespace Slotwise.Reconcilers.Following.Stages;

/// <summary>
/// The observations that drive a catch-up, in which a standby blocks reads while it copies a restore from its source.
/// </summary>
public sealed record CatchUpFacts(DateTimeOffset Now, string ClusterUid)
{
    /// <summary>
    /// Whether the spec is invalid. The follower pod then gets no new instructions, so blocking reads to let it copy a
    /// restore would achieve nothing.
    /// </summary>
    public bool IsSpecInvalid { get; init; }

    /// <summary>Whether a master with slots has the function library that marks an unfinished restore.</summary>
    public bool HasRestoreMarker { get; init; }

    /// <summary>When the follower pod last published its status; null if it has published none.</summary>
    public DateTimeOffset? ReportedAt { get; init; }

    /// <summary>When the follower asked to block reads so that it can copy a restore; null if it has not.</summary>
    public DateTimeOffset? Request { get; init; }

    /// <summary>The standby has all of the source's writes from before this time; null if unknown.</summary>
    public DateTimeOffset? SyncedAt { get; init; }

    public bool IsFollowerReady { get; init; }

    /// <summary>Whether the catch-up's current stage, such as blocking reads, has yet to take full effect.</summary>
    public bool IsStagePending { get; init; }
}

/// <summary>
/// An event that advances the state machine with which a standby cluster blocks reads while it copies the result of a
/// restore that ran in its source cluster.
/// </summary>
public enum CatchUpTrigger
{
    /// <summary>The follower asks to block reads so that it can copy a (further) restore from the source.</summary>
    Asked,

    /// <summary>A shard has gone back to a half-copied restore, from an old file or a promoted replica.</summary>
    FoundMark,

    /// <summary>The current stage, such as blocking reads, has taken effect on the standby's servers.</summary>
    Done,

    /// <summary>The standby has received all keys that were restored in its source.</summary>
    Arrived,

    /// <summary>The source or the follower stopped, or following ended, before any restored key was copied.</summary>
    Withdrawn,
}
