namespace Slotwise.Reconcilers.Status;

/// <summary>
/// Rate-limits status writes. While a cluster changes, its messages change many times a second, and each write wakes
/// every watcher. So a change of messages alone is delayed briefly, while a condition that becomes true or false is
/// written at once. Losing this in-memory state costs at most one extra write.
/// </summary>
sealed class StatusThrottle(TimeProvider time)
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    readonly Lock _gate = new();
    readonly SortedDictionary<NamespacedName, Written> _written = [];

    /// <summary>
    /// Returns the cached cluster with the status that was written last. The cache may be seconds behind, and every
    /// reconcile would otherwise report the same change again.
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

    /// <summary>Returns how long to delay the status write; zero if it is due now.</summary>
    public TimeSpan GetDelay(NamespacedName cluster, RedisClusterStatus? live, RedisClusterStatus computed)
    {
        if (!DifferInMessagesOnly(live, computed))
        {
            return TimeSpan.Zero;
        }

        lock (_gate)
        {
            return _written.TryGetValue(cluster, out var written)
                && Interval - time.GetElapsedTime(written.At) is var delay
                && delay > TimeSpan.Zero
                    ? delay
                    : TimeSpan.Zero;
        }
    }

    /// <summary>Remembers a status that was written.</summary>
    /// <param name="cluster">The cluster as it was before the write.</param>
    public void Record(RedisCluster cluster, RedisClusterStatus status)
    {
        lock (_gate)
        {
            var written = new Written(time.GetTimestamp(), cluster.Metadata.ResourceVersion, status);
            _written[NamespacedName.Of(cluster)] = written;
        }
    }

    /// <summary>Drops the state of a deleted cluster.</summary>
    public void Forget(NamespacedName cluster)
    {
        lock (_gate)
        {
            _written.Remove(cluster);
        }
    }

    static bool DifferInMessagesOnly(RedisClusterStatus? live, RedisClusterStatus computed) =>
        live is not null
        && live.ObservedGeneration == computed.ObservedGeneration
        && ConditionStates(live).SequenceEqual(ConditionStates(computed));

    static IEnumerable<(string Type, string Status, long? Generation)> ConditionStates(RedisClusterStatus status) =>
        status.Conditions.Select(condition => (condition.Type, condition.Status, condition.ObservedGeneration));

    sealed record Written(long At, string? ReplacedVersion, RedisClusterStatus Status);
}
