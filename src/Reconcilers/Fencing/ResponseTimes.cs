namespace Slotwise.Reconcilers.Fencing;

/// <summary>
/// Tracks a server's recent response times to estimate how late its fence may close (start to reject writes). A master
/// recounts its good replicas after one second's worth of timer ticks, and running commands delay each tick as they
/// delay a probe.
/// </summary>
public sealed class ResponseTimes
{
    /// <summary>How many probe response times are averaged: three seconds' worth, unless the server is busy.</summary>
    const int Kept = 15;

    const int DefaultHz = 10;

    readonly Queue<TimeSpan> _times = [];

    /// <summary>
    /// The longest time from a replica's last acknowledgement to the last write that the master accepts.
    /// </summary>
    public TimeSpan FenceClosesWithin { get; private set; } = Fence.StopsUnmeasuredWithin;

    /// <summary>
    /// Records how long a server took to answer a probe, and re-estimates how long it would accept writes after losing
    /// its replicas. The INFO reply supplies its timer frequency (hz).
    /// </summary>
    public void Add(TimeSpan took, RedisInfo info)
    {
        _times.Enqueue(took);
        if (_times.Count > Kept)
        {
            _times.Dequeue();
        }

        // Count the waits behind commands: one per timer tick in a second (Redis rounds a tick to whole milliseconds),
        // plus one each for the last acknowledgement and the last reply.
        var waits = (1000 / (1000 / (info.Hz ?? DefaultHz))) + 2;

        // Doubled, as a probe waits for half of a running command on average, but every tick may wait for a whole one.
        var delay = TimeSpan.FromSeconds(2 * waits * _times.Average(time => time.TotalSeconds));
        FenceClosesWithin = Fence.StopsWritesWithin + (delay > Fence.Margin ? delay - Fence.Margin : TimeSpan.Zero);
    }
}
