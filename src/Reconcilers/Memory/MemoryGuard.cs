using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Keeps every server within its container's memory limit, whatever consumes the memory (law 22). It runs beside the
/// reconciles, as writes can exhaust the headroom in less than a second.
/// </summary>
/// <param name="onChange">Receives the cluster whose report has changed.</param>
public sealed class MemoryGuard(IRedisNodes redis, TimeProvider time, Action<NamespacedName> onChange) : IClusterWatcher
{
    /// <summary>Calm shards share this many looks, so that a large fleet costs little processor time.</summary>
    const double CalmLooksPerSecond = 100;

    /// <summary>Less than an operator has to end.</summary>
    static readonly TimeSpan FinishesWithin = TimeSpan.FromSeconds(20);

    readonly Lock _lock = new();
    readonly SortedDictionary<string, GuardedCluster> _clusters = new(StringComparer.Ordinal);
    int _shards;

    public void BeforePlan(ClusterView view)
    {
        SortedDictionary<int, GuardedShard?> shards = [];
        foreach (var shard in view.Observation.Pods.Select(pod => pod.Shard).Distinct())
        {
            shards[shard] = GuardedShard.Of(view, shard);
        }

        Follow(view.Observation.Key, shards);
    }

    public void Forget(NamespacedName key)
    {
        Follow(key, []);
        lock (_lock)
        {
            _clusters.Remove($"{key}");
        }
    }

    /// <summary>
    /// Adds the guard's report. Each intervention is in one report only. The report must be newer than the servers'
    /// answers, as the guard reports a delay of copies before it sets one.
    /// </summary>
    public ClusterObservation AddFindings(ClusterObservation observation)
    {
        lock (_lock)
        {
            var report = _clusters.GetValueOrDefault($"{observation.Key}")?.TakeReport();
            return observation with { Memory = report ?? MemoryReport.None };
        }
    }

    /// <summary>Keeps guarding running forks while the next operator starts.</summary>
    public async Task FinishAsync()
    {
        for (var began = time.GetTimestamp(); IsNeeded() && time.GetElapsedTime(began) < FinishesWithin;)
        {
            await Task.Delay(ShardPace.Cycle, time);
        }
    }

    bool IsNeeded()
    {
        lock (_lock)
        {
            return _clusters.Values.Any(cluster => cluster.Shards.Values.Any(shard => shard.Guard.IsNeeded));
        }
    }

    /// <summary>Passes over one cluster never overlap. A loop runs at once, so it starts outside the lock.</summary>
    void Follow(NamespacedName key, SortedDictionary<int, GuardedShard?> wanted)
    {
        GuardedCluster? cluster;
        lock (_lock)
        {
            if (!_clusters.TryGetValue($"{key}", out cluster) && wanted.Values.Any(shard => shard is not null))
            {
                _clusters[$"{key}"] = cluster = new GuardedCluster();
            }
        }

        foreach (var index in cluster?.Shards.Keys.Union(wanted.Keys).Order().ToList() ?? [])
        {
            var (shard, running) = (wanted.GetValueOrDefault(index), cluster!.Shards.GetValueOrDefault(index));
            running?.Guard.Follow(shard);
            if (running is null && shard is not null)
            {
                var guard = new ShardGuard(index, shard, redis, time, CalmLook, () => onChange(key));
                Replace(cluster, index, new Running(guard, guard.RunAsync()));
            }
            else if (running is not null && (shard is null || running.Loop.IsCompleted))
            {
                // A loop that has failed fails this pass, and the next pass starts another.
                Replace(cluster, index, null);
                if (running.Loop.Exception is { InnerException: { } fault })
                {
                    throw new InvalidOperationException($"the memory guard of shard {index} has failed", fault);
                }
            }
        }
    }

    void Replace(GuardedCluster cluster, int index, Running? running)
    {
        lock (_lock)
        {
            _shards += running is null ? -1 : 1;
            if (running is not null)
            {
                cluster.Shards[index] = running;
            }
            else if (cluster.Shards.Remove(index, out var ended))
            {
                cluster.Paused += ended.Guard.Paused;
                cluster.GivenUp += ended.Guard.GivenUp;
            }
        }
    }

    TimeSpan CalmLook() => TimeSpan.FromSeconds(_shards / CalmLooksPerSecond);

    sealed record Running(ShardGuard Guard, Task Loop);

    sealed class GuardedCluster
    {
        public SortedDictionary<int, Running> Shards { get; } = [];

        /// <summary>The sums of loops that have ended.</summary>
        public TimeSpan Paused { get; set; }

        public int GivenUp { get; set; }

        public MemoryReport TakeReport()
        {
            var guards = Shards.Values.Select(shard => shard.Guard).ToList();
            return new MemoryReport(
                [.. guards.Select(guard => guard.Trouble).OfType<SlowedShard>()],
                guards.Aggregate(Paused, (sum, guard) => sum + guard.Paused),
                GivenUp + guards.Sum(guard => guard.GivenUp))
            {
                Pressured = [.. guards.Select(guard => guard.Pressured).OfType<PressuredShard>()],
                Interventions = [.. guards.SelectMany(guard => guard.Interventions.Take())],
            };
        }
    }
}
