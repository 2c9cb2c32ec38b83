namespace Slotwise.Data.Following.Switching;

/// <summary>The stages of a switchover. <see cref="SwitchoverSteps"/> implements the work of each.</summary>
enum Stage
{
    /// <summary>A new process reads from the report how far the previous follower had got.</summary>
    Starting,
    Idle,
    Checking,

    /// <summary>Runs the switchover's slow steps, such as catching up, while the source still accepts writes.</summary>
    Rehearsing,

    /// <summary>Saves in the standby which source servers will be made read-only, so that this can be undone.</summary>
    Recording,
    Closing,

    /// <summary>Replaces Closing for a source that stays writable: checks that its writers have stopped.</summary>
    Watching,
    Draining,
    Verifying,
    Reopening,

    /// <summary>Records the point of no return. The source is never made writable after this.</summary>
    Deciding,

    /// <summary>Persists the source's read-only setting, so that it survives a restart.</summary>
    Sealing,
    Promoting,
    Promoted,

    /// <summary>A step or the process failed after the point of no return, so the checks must be repeated.</summary>
    Recovering,
    Reclosing,
    Redraining,
}

/// <summary>The events that cause a transition from one <see cref="Stage"/> to the next.</summary>
enum Trigger
{
    Done,
    Failed,
    Due,
    SourceStaysOpen,
    SourceLeftClosed,
    FoundDecided,
    FoundPromoted,
}
