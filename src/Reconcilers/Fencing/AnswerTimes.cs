namespace Slotwise.Reconcilers.Fencing;

/// <summary>
/// How long a server's last answers took, and so how late its fence may close. A master counts its replicas after a
/// second's worth of timer ticks. Each tick waits for the commands that are running, as a question does.
/// </summary>
public sealed class AnswerTimes
{
    /// <summary>Those of three seconds, on a server that is not busy.</summary>
    const int Kept = 15;

    const int DefaultHz = 10;

    readonly Queue<TimeSpan> _times = [];

    /// <summary>From a replica's last confirmation to the master's last write.</summary>
    public TimeSpan FenceClosesWithin { get; private set; } = Fence.ClosesUnmeasuredWithin;

    /// <param name="info">The answer.</param>
    public void Add(TimeSpan took, RedisInfo info)
    {
        _times.Enqueue(took);
        if (_times.Count > Kept)
        {
            _times.Dequeue();
        }

        // The server divides whole milliseconds. The last confirmation and the last reply wait like two more ticks.
        var waits = (1000 / (1000 / (info.Hz ?? DefaultHz))) + 2;

        // A question waits for half a command on average. A tick can wait for a whole one every time.
        var delay = TimeSpan.FromSeconds(2 * waits * _times.Average(time => time.TotalSeconds));
        FenceClosesWithin = Fence.ClosesWithin + (delay > Fence.Margin ? delay - Fence.Margin : TimeSpan.Zero);
    }
}
