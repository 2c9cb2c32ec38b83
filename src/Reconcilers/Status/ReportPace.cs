namespace Slotwise.Reconcilers.Status;

/// <summary>
/// Limits how often a status is written. While a cluster changes, its messages change many times a second: faster than
/// anybody reads, and each write wakes every watcher. So a change of words alone waits for a moment. A condition that
/// becomes true or false does not wait. Losing what is remembered here costs one more write at most.
/// </summary>
sealed class ReportPace(TimeProvider time)
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    readonly Lock _gate = new();
    readonly SortedDictionary<NamespacedName, Written> _written = [];

    /// <summary>
    /// The cluster with the status that was written last: a cache may be seconds behind, and every pass would report
    /// the same change again.
    /// </summary>
    public RedisCluster Refresh(RedisCluster cached)
    {
        lock (_gate)
        {
            return _written.TryGetValue(NamespacedName.Of(cached), out var written)
                && written.ReplacedVersion == cached.Metadata.ResourceVersion
                    ? cached with { Status = written.Status }
                    : cached;
        }
    }

    /// <summary>How long the write can wait; zero when it is due now.</summary>
    public TimeSpan Rest(NamespacedName cluster, RedisClusterStatus? live, RedisClusterStatus computed)
    {
        if (!DifferInWordsOnly(live, computed))
        {
            return TimeSpan.Zero;
        }

        lock (_gate)
        {
            return _written.TryGetValue(cluster, out var written)
                && Interval - time.GetElapsedTime(written.At) is var rest
                && rest > TimeSpan.Zero
                    ? rest
                    : TimeSpan.Zero;
        }
    }

    /// <summary>Remembers a status that was written.</summary>
    /// <param name="cluster">The cluster as it was before.</param>
    /// <param name="status">What was written.</param>
    public void Note(RedisCluster cluster, RedisClusterStatus status)
    {
        lock (_gate)
        {
            var written = new Written(time.GetTimestamp(), cluster.Metadata.ResourceVersion, status);
            _written[NamespacedName.Of(cluster)] = written;
        }
    }

    /// <summary>Drops what is remembered of a cluster that is gone.</summary>
    public void Forget(NamespacedName cluster)
    {
        lock (_gate)
        {
            _written.Remove(cluster);
        }
    }

    static bool DifferInWordsOnly(RedisClusterStatus? live, RedisClusterStatus computed) =>
        live is not null
        && live.ObservedGeneration == computed.ObservedGeneration
        && Verdicts(live).SequenceEqual(Verdicts(computed));

    static IEnumerable<(string Type, string Status, long? Generation)> Verdicts(RedisClusterStatus status) =>
        status.Conditions.Select(condition => (condition.Type, condition.Status, condition.ObservedGeneration));

    sealed record Written(long At, string? ReplacedVersion, RedisClusterStatus Status);
}
