namespace Slotwise.Tools.Load;

/// <summary>
/// Throttles an action to once per interval (zero for no limit), without catching up in a burst after a delay. The
/// phase, from 0 to 1, is the offset within the interval.
/// </summary>
sealed class RatePacer(TimeSpan interval, double phase, TimeProvider time)
{
    static readonly TimeSpan TimerSlack = TimeSpan.FromMilliseconds(20);

    readonly long _start = time.GetTimestamp();
    TimeSpan _next = interval * phase;

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        if (interval == TimeSpan.Zero)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return;
        }

        var now = time.GetElapsedTime(_start);
        if (_next > now)
        {
            await Task.Delay(_next - now, time, cancellationToken);
            now = _next;
        }

        // Keep to the schedule when a timer fires a little late, as timers do by a millisecond or more. After a longer
        // delay, such as a slow server's, restart the schedule instead of catching up in a burst.
        _next = now - _next < interval + TimerSlack ? _next + interval : now + interval;
    }
}
