namespace Slotwise.Kubernetes.Cache;

/// <summary>
/// Exponential backoff like that of client-go's reflector: 800 ms, doubling up to 30 s, plus up to 100% jitter. It
/// resets after two minutes without a failure.
/// </summary>
sealed class WatchBackoff(TimeProvider time, Random random)
{
    static readonly TimeSpan InitialDelay = TimeSpan.FromMilliseconds(800);
    static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);
    static readonly TimeSpan HealthyAfter = TimeSpan.FromMinutes(2);

    int _failures;
    long _lastEnd;

    public Task WaitAsync(CancellationToken cancellationToken) => Task.Delay(Next(), time, cancellationToken);

    public void Reset() => _failures = 0;

    internal TimeSpan Next()
    {
        if (time.GetElapsedTime(_lastEnd) >= HealthyAfter)
        {
            _failures = 0;
        }

        var delay = Backoff.Delay(InitialDelay, MaxDelay, _failures++) * (1 + random.NextDouble());
        _lastEnd = time.GetTimestamp() + (long)(delay.TotalSeconds * time.TimestampFrequency);
        return delay;
    }
}
