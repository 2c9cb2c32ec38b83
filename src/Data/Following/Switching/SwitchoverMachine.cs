namespace Slotwise.Data.Following.Switching;

/// <summary>
/// The state machine of a switchover, as a pure function. A failure before the decision makes the source writable
/// again. After the decision there is no rollback, as the operator may have made the standby writable.
/// </summary>
sealed record SwitchoverMachine(IReadOnlyDictionary<(Stage From, Trigger On), Stage> Transitions)
{
    static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(0.5);

    /// <summary>The retry interval for making source servers writable that were unreachable earlier.</summary>
    static readonly TimeSpan ReopenInterval = TimeSpan.FromSeconds(3);

    public static SwitchoverMachine Standard { get; } = new(new Dictionary<(Stage, Trigger), Stage>
    {
        [(Stage.Starting, Trigger.Done)] = Stage.Idle,
        [(Stage.Starting, Trigger.FoundDecided)] = Stage.Recovering,
        [(Stage.Starting, Trigger.FoundPromoted)] = Stage.Promoted,
        [(Stage.Idle, Trigger.Due)] = Stage.Checking,
        [(Stage.Idle, Trigger.Failed)] = Stage.Idle,
        [(Stage.Idle, Trigger.SourceLeftClosed)] = Stage.Reopening,

        // In these stages, the source still accepts writes.
        [(Stage.Checking, Trigger.Done)] = Stage.Rehearsing,
        [(Stage.Checking, Trigger.Failed)] = Stage.Idle,
        [(Stage.Rehearsing, Trigger.Done)] = Stage.Recording,
        [(Stage.Rehearsing, Trigger.SourceStaysOpen)] = Stage.Watching,
        [(Stage.Rehearsing, Trigger.Failed)] = Stage.Idle,
        [(Stage.Watching, Trigger.Done)] = Stage.Draining,
        [(Stage.Watching, Trigger.Failed)] = Stage.Idle,

        // In these stages, the source may be read-only.
        [(Stage.Recording, Trigger.Done)] = Stage.Closing,
        [(Stage.Recording, Trigger.Failed)] = Stage.Reopening,
        [(Stage.Closing, Trigger.Done)] = Stage.Draining,
        [(Stage.Closing, Trigger.Failed)] = Stage.Reopening,
        [(Stage.Draining, Trigger.Done)] = Stage.Verifying,
        [(Stage.Draining, Trigger.Failed)] = Stage.Reopening,
        [(Stage.Verifying, Trigger.Done)] = Stage.Deciding,
        [(Stage.Verifying, Trigger.Failed)] = Stage.Reopening,
        [(Stage.Reopening, Trigger.Done)] = Stage.Idle,
        [(Stage.Reopening, Trigger.Failed)] = Stage.Idle,

        // These stages are past the point of no return, so the source stays read-only even if one fails.
        [(Stage.Deciding, Trigger.Done)] = Stage.Sealing,
        [(Stage.Deciding, Trigger.Failed)] = Stage.Recovering,
        [(Stage.Sealing, Trigger.Done)] = Stage.Promoting,
        [(Stage.Sealing, Trigger.Failed)] = Stage.Recovering,
        [(Stage.Promoting, Trigger.Done)] = Stage.Promoted,
        [(Stage.Promoting, Trigger.Failed)] = Stage.Recovering,
        [(Stage.Recovering, Trigger.Due)] = Stage.Reclosing,
        [(Stage.Reclosing, Trigger.Done)] = Stage.Redraining,
        [(Stage.Reclosing, Trigger.Failed)] = Stage.Recovering,
        [(Stage.Redraining, Trigger.Done)] = Stage.Deciding,
        [(Stage.Redraining, Trigger.Failed)] = Stage.Recovering,
    });

    public static TransferException Withdrawn => new(Failure.Interrupted, "the request was withdrawn");

    /// <summary>Applies the operator's orders. Changed orders reset the backoff, so they are tried at once.</summary>
    public static SwitchoverState ApplyOrders(SwitchoverState state, FollowOrders orders) => orders == state.Orders
        ? state
        : state with { Orders = orders, Problem = null, NextAttempt = default, Closings = 0 };

    /// <summary>Returns the state after the current stage's step. The stage is unchanged if nothing is due.</summary>
    public SwitchoverState Next(SwitchoverState state, StageResult result, SwitchoverFacts facts)
    {
        state = Apply(state, result, facts.Report);
        var failure = FindOpenHazards(state, result, facts) ?? result.Failure ?? FindWithdrawal(state.Stage, facts);
        if ((failure is null ? TriggerOf(state, facts) : Trigger.Failed) is not { } trigger)
        {
            return state;
        }

        return Schedule(state, failure, facts.Now) with { Stage = Transitions[(state.Stage, trigger)] };
    }

    static SwitchoverState Apply(SwitchoverState state, StageResult result, FollowReport report) => state.Stage switch
    {
        Stage.Starting => state with { Closes = report.Token is not null, Writes = report.LastWrites },

        // If the user has declared the writers stopped, the source is made read-only in one attempt at most.
        Stage.Checking => state with
        {
            Closes = result.MayClose && (state.Orders.ClosesSource || state.Closings == 0),
            Writes = SourceWrites.None,
        },
        Stage.Closing => state with { Closings = state.Closings + 1 },
        Stage.Reclosing => state with { Writes = report.LastWrites },
        _ when result.Writes is { } writes && state.Writes != SourceWrites.Seen =>
            state with { Writes = writes, HasSeenWriters = state.HasSeenWriters || writes == SourceWrites.Seen },
        _ => state,
    };

    /// <summary>
    /// Returns an error if the switchover has risks that the user has not accepted. They are checked before the source
    /// is changed and right before the point of no return. After that only newly seen writers count: if there are any,
    /// the source is still writable, so waiting for the user blocks no client.
    /// </summary>
    static TransferException? FindOpenHazards(SwitchoverState state, StageResult result, SwitchoverFacts facts)
    {
        var begins = state.Stage == Stage.Idle && TriggerOf(state, facts) == Trigger.Due;
        var hasNewWriters = result.Writes == SourceWrites.Seen && facts.Report.LastWrites != SourceWrites.Seen;
        if (!begins && !hasNewWriters && state.Stage is not (Stage.Watching or Stage.Verifying))
        {
            return null;
        }

        var run = facts.Report.Run;
        var open = result.Writes == SourceWrites.Seen && !Hazard.Writers.IsAccepted(run, state.Orders.Accepted)
            ? [Hazard.Writers]
            : facts.Report.UnacceptedHazards(state.Orders.Accepted, state.Orders.ClosesSource);
        var lines = open.Select(hazard => hazard.Text).Append(Hazard.HowToAccept(open, run));
        return open is [] ? null : new(Failure.SourceNotClosed, string.Join("; ", lines));
    }

    static TransferException? FindWithdrawal(Stage stage, SwitchoverFacts facts) =>
        stage is Stage.Recording or Stage.Verifying && !facts.IsRequested ? Withdrawn : null;

    static Trigger? TriggerOf(SwitchoverState state, SwitchoverFacts facts) => (state.Stage, facts.Report) switch
    {
        (Stage.Starting, { Phase: FollowPhase.Decided }) => Trigger.FoundDecided,
        (Stage.Starting, { Phase: FollowPhase.Promoted }) => Trigger.FoundPromoted,
        (Stage.Idle, var report) when MayBeClosed(state, report) && facts.Now > state.NextOpening =>
            Trigger.SourceLeftClosed,
        (Stage.Idle, { Phase: < FollowPhase.Closing })
            when state.Orders.Promotes && facts.KeepsUp && facts.Now >= state.NextAttempt => Trigger.Due,
        (Stage.Recovering, _) when facts.Now >= state.NextAttempt => Trigger.Due,
        (Stage.Idle or Stage.Recovering or Stage.Promoted, _) => null,
        (Stage.Rehearsing, _) when !state.Closes => Trigger.SourceStaysOpen,
        _ => Trigger.Done,
    };

    static bool MayBeClosed(SwitchoverState state, FollowReport report) =>
        state.OpeningProblem is not null || report is { Phase: FollowPhase.Closing } or { ClosedServers.Count: > 0 };

    static SwitchoverState Schedule(SwitchoverState state, TransferException? failure, DateTimeOffset now) =>
        (state.Stage, failure) switch
        {
            (Stage.Reopening, _) => state with
            {
                OpeningProblem = failure,
                NextOpening = now + (failure is null ? ReopenInterval : RetryDelay),
            },
            (Stage.Promoting, null) => state with { Problem = null, OpeningProblem = null },
            (_, null) => state,
            _ when state.Stage >= Stage.Deciding =>
                state with { Problem = DescribeDelay(failure), NextAttempt = now + RetryDelay },

            // Back off exponentially: each time the source is made read-only, its clients get errors.
            _ => state with
            {
                Problem = DescribeFailure(failure, state.Orders),
                NextAttempt =
                    now + Backoff.Delay(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10), state.Closings, factor: 4),
            },
        };

    static TransferException DescribeFailure(TransferException failure, FollowOrders orders)
    {
        var remedy = failure.Reason == Failure.SourceRefused && orders.ClosesSource
            ? ", or stop the writers yourself and set spec.follow.promote to WritersStopped"
            : "";
        return new(Failure.SourceNotClosed, $"the last attempt to switch over failed, as {failure.Message}{remedy}");
    }

    /// <summary>
    /// Wraps a failure after a switchover's point of no return. Errors that need the user keep their reason code,
    /// because the follower's status hides mere interruptions while replication keeps up.
    /// </summary>
    static TransferException DescribeDelay(TransferException failure) => new(
        failure.Reason is Failure.SourceNotClosed or Failure.SourceRefused ? failure.Reason : Failure.Interrupted,
        $"the switchover was interrupted after its decision, and waits, as {failure.Message}; if the source is gone, "
        + "promote by force");
}
