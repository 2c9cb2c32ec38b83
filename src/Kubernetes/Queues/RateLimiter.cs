namespace Slotwise.Kubernetes.Queues;

/// <summary>
/// Computes retry delays: a per-key backoff from 200 ms, doubling up to 5 minutes, and a shared limit of 10 retries a
/// second after a burst of 100.
/// </summary>
sealed class RateLimiter<TKey>(TimeProvider time)
    where TKey : struct, IComparable<TKey>
{
    const int Burst = 100;
    const double PerSecond = 10;

    static readonly TimeSpan InitialDelay = TimeSpan.FromMilliseconds(200);
    static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(5);

    readonly SortedDictionary<TKey, int> _failures = [];
    double _tokens = Burst;
    long _countedAt = time.GetTimestamp();

    public int Failures(TKey key) => _failures.GetValueOrDefault(key);

    public void Forget(TKey key) => _failures.Remove(key);

    public TimeSpan Next(TKey key)
    {
        var failures = _failures.GetValueOrDefault(key);
        _failures[key] = failures + 1;
        var own = Backoff.Delay(InitialDelay, MaxDelay, failures);
        var shared = TakeToken();
        return own > shared ? own : shared;
    }

    /// <summary>Takes a token from the bucket, which may go negative. Returns the time to refill the deficit.</summary>
    TimeSpan TakeToken()
    {
        _tokens = Math.Min(Burst, _tokens + (time.GetElapsedTime(_countedAt).TotalSeconds * PerSecond));
        _countedAt = time.GetTimestamp();
        _tokens--;
        return _tokens >= 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(-_tokens / PerSecond);
    }
}
