namespace Slotwise.Data.Following.Switching;

/// <summary>The in-memory state of a switchover. Only the follower's report survives a restart.</summary>
sealed record SwitchoverState
{
    public Stage Stage { get; init; }

    /// <summary>The operator's instructions under which the last switchover attempts were made.</summary>
    public FollowOrders Orders { get; init; } = new();

    /// <summary>Whether this switchover attempt makes the source read-only.</summary>
    public bool Closes { get; init; }

    /// <summary>The writes that this attempt has observed on a source that stays writable.</summary>
    public SourceWrites Writes { get; init; }

    public bool HasSeenWriters { get; init; }

    /// <summary>How many times the source was made read-only since the operator's instructions last changed.</summary>
    public int Closings { get; init; }

    public DateTimeOffset NextAttempt { get; init; }

    public DateTimeOffset NextOpening { get; init; }

    /// <summary>The error of the last failed switchover attempt.</summary>
    public TransferException? Problem { get; init; }

    /// <summary>The error that prevented making the source writable again after an aborted switchover.</summary>
    public TransferException? OpeningProblem { get; init; }
}

/// <summary>The result of one switchover stage's step.</summary>
/// <param name="MayClose">Whether all servers of the source can be made read-only.</param>
/// <param name="Writes">The writes observed on the source, or null if the step did not check.</param>
sealed record StageResult(TransferException? Failure = null, bool MayClose = false, SourceWrites? Writes = null);

/// <summary>The inputs of the switchover state machine, observed right after a step.</summary>
/// <param name="IsRequested">Whether the operator still asks for a switchover.</param>
/// <param name="KeepsUp">Whether the standby is known to have the source's recent writes.</param>
sealed record SwitchoverFacts(DateTimeOffset Now, FollowReport Report, bool IsRequested, bool KeepsUp);
