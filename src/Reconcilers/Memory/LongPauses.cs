namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// The last resort for a fork that cannot be given up. Each end of a pause lets all waiting writes through, and the
/// room bears only so many of these rounds. The rounds are spread over the fork's time, as clients outlast several
/// pauses of a second better than one long stop.
/// </summary>
public sealed class LongPauses
{
    /// <summary>A pause that would have to be only a little longer stays as it is, as later writes copy less.</summary>
    static readonly TimeSpan Tolerance = ShardPace.Cycle * 1.5;

    /// <summary>The time that a stalled fork has left grows without end.</summary>
    static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    (string Process, TimeSpan At, double Work) _last;
    double _round;
    TimeSpan _roundAt;

    /// <summary>The server for whose fork the present pause goes on; null if writes may pass.</summary>
    public ServerTrack? HeldFor { get; private set; }

    /// <param name="master">The master, which has just answered.</param>
    /// <param name="forks">The budgets, once writes are as slow as usual pauses can make them.</param>
    public void Advance(ServerTrack master, IEnumerable<Budget> forks)
    {
        var now = master.AnsweredAt!.Value;
        var isSequel = _last.Process == master.Info.RunId && now - _last.At <= 2 * ShardPace.Cycle;
        if (HeldFor is null || !isSequel)
        {
            _round = isSequel ? master.Work - _last.Work : 0;
            _roundAt = now;
        }

        _last = (master.Info.RunId, now, master.Work);
        var pause = now - _roundAt + Tolerance;

        // One round is kept for what the estimates miss. That replaces the second by which the time is padded.
        HeldFor = forks.FirstOrDefault(fork => _round > 0
            && pause < Longest
            && ((fork.WorkLeft / _round) - 1) * pause.TotalSeconds < fork.TimeLeft.TotalSeconds - 1)?.Server;
    }
}
