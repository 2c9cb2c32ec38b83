namespace Slotwise.Tools.Status;

/// <summary>The progress and speed of an operation that moves slots.</summary>
/// <param name="Moved">Slots moved since the first poll.</param>
/// <param name="Remaining">Slots that are still to be moved.</param>
/// <param name="SlotsPerSecond">The rate, or null until it can be measured.</param>
/// <param name="TimeLeft">The time left at this rate, or null if nothing moves.</param>
sealed record MoveProgress(int Moved, int Remaining, double? SlotsPerSecond, TimeSpan? TimeLeft);

/// <summary>Measures how fast slots move, from successive polls.</summary>
sealed class MoveRate(TimeProvider time)
{
    /// <summary>
    /// The time over which the slot move rate is averaged: long enough to smooth out a large slot, short enough to show
    /// a slowdown.
    /// </summary>
    static readonly TimeSpan Window = TimeSpan.FromSeconds(15);

    /// <summary>The minimum time between two polls from which slots moved per second are computed.</summary>
    static readonly TimeSpan ShortestSpan = TimeSpan.FromSeconds(1);

    readonly Queue<(long At, int Remaining)> _samples = new();
    DateTimeOffset? _started;
    int _moved;
    int? _last;

    /// <summary>Records how many slots remain to move, and returns the progress and rate. Null if none move.</summary>
    public MoveProgress? Observe(RedisClusterOperation? operation)
    {
        if (operation?.SlotsRemaining is not { } remaining)
        {
            return null;
        }

        if (operation.StartTime != _started || remaining > _last)
        {
            // Restart the rate measurement: a new operation has begun, or a spec change added slots to move.
            _started = operation.StartTime;
            _moved = 0;
            _last = null;
            _samples.Clear();
        }

        _moved += (_last ?? remaining) - remaining;
        _last = remaining;
        _samples.Enqueue((time.GetTimestamp(), remaining));
        while (_samples.Count > 2 && time.GetElapsedTime(_samples.Peek().At) > Window)
        {
            _samples.Dequeue();
        }

        var first = _samples.Peek();
        var span = time.GetElapsedTime(first.At);
        var rate = span < ShortestSpan ? (double?)null : (first.Remaining - remaining) / span.TotalSeconds;
        return new MoveProgress(_moved, remaining, rate, rate > 0 ? TimeSpan.FromSeconds(remaining / rate.Value) : null);
    }
}
