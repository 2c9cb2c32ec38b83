using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Keeps every server within its container's memory limit, whatever consumes the memory (law 22). The guard runs in the
/// background, independently of reconciles, as writes can exhaust the headroom in less than a second.
/// </summary>
/// <param name="onChange">Called with a cluster's name when its memory report changes.</param>
public sealed class MemoryGuard(
    IRedisServers redis, TimeProvider time, Action<NamespacedName> onChange, WatcherFaultHandler onFault)
    : IClusterWatcher
{
    /// <summary>The poll rate that all idle shards share, so that a large fleet costs little CPU.</summary>
    const double IdlePollsPerSecond = 100;

    /// <summary>The longest wait for running forks at shutdown; less than the operator's grace period.</summary>
    static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(20);

    readonly WatchRegistry<GuardedCluster> _clusters = new();
    int _shards;

    public void BeforePlan(ClusterView view)
    {
        SortedDictionary<int, GuardedShard?> shards = [];
        foreach (var shard in view.Observation.Pods.Select(pod => pod.Shard).Distinct())
        {
            shards[shard] = GuardedShard.Of(view, shard);
        }

        UpdateLoops(view.Observation.Key, shards);
    }

    public void Forget(NamespacedName key)
    {
        UpdateLoops(key, []);
        _clusters.Remove(key);
    }

    /// <summary>
    /// Adds the memory guard's state to an observation. Each action, such as a disconnection, is reported only once.
    /// Call this after querying the servers: the guard reports a raised repl-diskless-sync-delay before setting it, so
    /// a reconcile that sees the raised value then also knows its cause.
    /// </summary>
    public ClusterObservation AddFindings(ClusterObservation observation)
    {
        var report = _clusters.Use(observation.Key, cluster => cluster?.TakeReport());
        return observation with { Memory = report ?? MemoryReport.None };
    }

    /// <summary>At shutdown, keeps guarding running forks while the next operator starts.</summary>
    public async Task FinishAsync()
    {
        for (var began = time.GetTimestamp(); IsNeeded() && time.GetElapsedTime(began) < ShutdownTimeout;)
        {
            await Task.Delay(WriteThrottle.Cycle, time);
        }
    }

    bool IsNeeded() => _clusters.Any(cluster => cluster.Shards.Values.Any(shard => shard.IsActive));

    /// <summary>Starts, updates and stops the loops of a cluster's shards.</summary>
    /// <remarks>A cluster's reconciles never overlap. A loop runs at once, so it starts outside the lock.</remarks>
    void UpdateLoops(NamespacedName key, SortedDictionary<int, GuardedShard?> wanted)
    {
        if (wanted.Values.Any(shard => shard is not null))
        {
            _clusters.Update(key, known => known ?? new GuardedCluster());
        }

        var cluster = _clusters.Use(key, known => known);
        foreach (var index in cluster?.Shards.Keys.Union(wanted.Keys).Order().ToList() ?? [])
        {
            var shard = wanted.GetValueOrDefault(index);
            var running = cluster!.Shards.GetValueOrDefault(index);
            running?.SetShard(shard);
            if (running is null && shard is not null)
            {
                var guard = new ShardGuard(
                    index, shard, redis, time, IdlePollInterval, () => onChange(key), e => onFault(key, this, e));
                Replace(key, index, guard);
                _ = guard.RunAsync();
            }
            else if (running is not null && shard is null)
            {
                Replace(key, index, null);
            }
        }
    }

    void Replace(NamespacedName key, int index, ShardGuard? running)
    {
        Interlocked.Add(ref _shards, running is null ? -1 : 1);
        _clusters.Update(key, cluster =>
        {
            cluster!.Replace(index, running);
            return cluster;
        });
    }

    TimeSpan IdlePollInterval() => TimeSpan.FromSeconds(_shards / IdlePollsPerSecond);

    sealed class GuardedCluster
    {
        // These are the totals of the polling loops that have stopped.
        TimeSpan _paused;
        int _abortedForks;

        public SortedDictionary<int, ShardGuard> Shards { get; } = [];

        public void Replace(int index, ShardGuard? running)
        {
            if (running is not null)
            {
                Shards[index] = running;
            }
            else if (Shards.Remove(index, out var stopped))
            {
                _paused += stopped.Paused;
                _abortedForks += stopped.AbortedForks;
            }
        }

        public MemoryReport TakeReport()
        {
            var guards = Shards.Values.ToList();
            return new MemoryReport(
                [.. guards.Select(guard => guard.Throttling).OfType<ThrottledShard>()],
                guards.Aggregate(_paused, (sum, guard) => sum + guard.Paused),
                _abortedForks + guards.Sum(guard => guard.AbortedForks))
            {
                Pressured = [.. guards.Select(guard => guard.Pressured).OfType<PressuredShard>()],
                Interventions = [.. guards.SelectMany(guard => guard.Interventions.Take())],
            };
        }
    }
}
