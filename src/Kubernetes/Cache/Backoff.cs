namespace Slotwise.Kubernetes.Cache;

/// <summary>
/// Exponential backoff like that of client-go's reflector: 800 ms, doubling up to 30 s, plus up to 100% jitter. It
/// resets after two minutes without a failure.
/// </summary>
sealed class Backoff(TimeProvider time, Random random)
{
    static readonly TimeSpan First = TimeSpan.FromMilliseconds(800);
    static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);
    static readonly TimeSpan HealthyAfter = TimeSpan.FromMinutes(2);

    TimeSpan _next = First;
    long _lastEnd;
    bool _failedBefore;

    public Task WaitAsync(CancellationToken cancellationToken) => Task.Delay(Next(), time, cancellationToken);

    public void Reset() => _next = First;

    internal TimeSpan Next()
    {
        if (_failedBefore && time.GetElapsedTime(_lastEnd) >= HealthyAfter)
        {
            _next = First;
        }

        var delay = _next * (1 + random.NextDouble());
        _next = _next * 2 < Longest ? _next * 2 : Longest;
        _lastEnd = time.GetTimestamp() + (long)(delay.TotalSeconds * time.TimestampFrequency);
        _failedBefore = true;
        return delay;
    }
}
