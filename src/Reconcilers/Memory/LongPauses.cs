namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Extends write pauses, as the last resort for a fork that cannot be aborted. Each time a pause expires, all waiting
/// writes run (a round), and the headroom allows only a limited number of rounds. These are spread over the fork's
/// remaining time, as clients tolerate several one-second pauses better than one long pause.
/// </summary>
public sealed class LongPauses
{
    /// <summary>
    /// The shortest extension of a write pause. A smaller shortfall is ignored, as later writes copy fewer pages.
    /// </summary>
    static readonly TimeSpan Tolerance = WriteThrottle.Cycle * 1.5;

    /// <summary>
    /// The longest that writes are paused at a time to let a fork finish. Without it, a stalled fork's estimated time,
    /// and so the pause, would grow without bound.
    /// </summary>
    static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    (string Process, TimeSpan At, double Work) _last;
    double _round;
    TimeSpan _roundAt;

    /// <summary>
    /// The server whose fork needs the master's write pause to be extended; null if writes may resume.
    /// </summary>
    public MemoryTracker? HeldFor { get; private set; }

    /// <summary>
    /// Decides from the master's latest INFO whether to keep writes paused, so that a fork does not run out of memory.
    /// </summary>
    /// <param name="forks">The budgets; empty until regular throttling has reached its maximum.</param>
    public void Advance(MemoryTracker master, IEnumerable<WriteBudget> forks)
    {
        var now = master.AnsweredAt!.Value;
        var isConsecutive = _last.Process == master.Info.RunId && now - _last.At <= 2 * WriteThrottle.Cycle;
        if (HeldFor is null || !isConsecutive)
        {
            _round = isConsecutive ? master.Work - _last.Work : 0;
            _roundAt = now;
        }

        _last = (master.Info.RunId, now, master.Work);
        var pause = now - _roundAt + Tolerance;

        // Keep pausing if pauses of this length would use up the headroom before the fork completes. One burst of
        // writes (_round) is reserved for estimation errors, in place of the one second of padding in TimeLeft.
        HeldFor = forks.FirstOrDefault(fork => _round > 0
            && pause < Longest
            && ((fork.WorkLeft / _round) - 1) * pause.TotalSeconds < fork.TimeLeft.TotalSeconds - 1)?.Server;
    }
}
