namespace Slotwise.Kubernetes.Cache;

/// <summary>
/// Exponential backoff like that of client-go's reflector: 800 ms, doubling up to 30 s, plus up to 100% jitter. It
/// resets after two minutes without a failure.
/// </summary>
sealed class Backoff(TimeProvider time, Random random)
{
    static readonly TimeSpan InitialDelay = TimeSpan.FromMilliseconds(800);
    static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);
    static readonly TimeSpan HealthyAfter = TimeSpan.FromMinutes(2);

    TimeSpan _next = InitialDelay;
    long _lastEnd;
    bool _failedBefore;

    public Task WaitAsync(CancellationToken cancellationToken) => Task.Delay(Next(), time, cancellationToken);

    public void Reset() => _next = InitialDelay;

    internal TimeSpan Next()
    {
        if (_failedBefore && time.GetElapsedTime(_lastEnd) >= HealthyAfter)
        {
            _next = InitialDelay;
        }

        var delay = _next * (1 + random.NextDouble());
        _next = _next * 2 < MaxDelay ? _next * 2 : MaxDelay;
        _lastEnd = time.GetTimestamp() + (long)(delay.TotalSeconds * time.TimestampFrequency);
        _failedBefore = true;
        return delay;
    }
}
