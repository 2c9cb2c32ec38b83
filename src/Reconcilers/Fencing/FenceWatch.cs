using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>
/// Maintains the fences (min-replicas-to-write) of all clusters with nodeLoss: Fast, and is idle if there are none. It
/// runs beside the reconciles, which can take seconds and run only once a minute on a settled cluster.
/// </summary>
public sealed class FenceWatch(FenceDependencies services, WatcherFaultHandler onFault) : IClusterWatcher
{
    internal static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a reconcile waits for a fence to be lifted. A lift takes a few ticks, unless it fails.
    /// </summary>
    static readonly TimeSpan LiftTimeout = TimeSpan.FromSeconds(3);

    readonly WatchRegistry<Watched> _clusters = new();

    public Func<CancellationToken, Task> WithBackgroundLoop(
        Func<CancellationToken, Task> work) => async cancellationToken =>
    {
        var working = work(cancellationToken);
        while (await Task.WhenAny(working, AwaitTickAsync()) != working)
        {
            _clusters.ForEach(cluster => Advance(cluster, cancellationToken));
        }

        await working;
    };

    public void BeforePlan(ClusterView view)
    {
        var key = view.Observation.Key;
        if (!FenceAnnotation.AreInUse(view))
        {
            Forget(key);
            return;
        }

        var cluster = new FencedCluster(view);
        _clusters.Update(key, known =>
        {
            var shards = new SortedDictionary<int, ShardFence>();
            foreach (var shard in cluster.Servers.Select(servers => servers.Key))
            {
                shards[shard] = known?.Shards.GetValueOrDefault(shard) ?? new ShardFence(shard, services);
            }

            return new Watched(cluster, shards);
        });
    }

    public void Forget(NamespacedName key) => _clusters.Remove(key);

    /// <summary>
    /// Lifts the fences (min-replicas-to-write) of these servers' shards for some seconds, so that a step can interrupt
    /// replication without blocking writes.
    /// </summary>
    /// <returns>False if a fence is still raised.</returns>
    public async Task<bool> TryPrepareInterruptionAsync(
        NamespacedName key, IReadOnlyList<ServerReference> servers, CancellationToken cancellationToken)
    {
        for (var began = services.Time.GetTimestamp(); services.Time.GetElapsedTime(began) < LiftTimeout;)
        {
            if (KeepLifted(key, servers).TrueForAll(fence => fence.IsLifted))
            {
                return true;
            }

            await Task.Delay(Tick, services.Time, cancellationToken);
        }

        return !KeepLifted(key, servers).Exists(fence => fence.IsRaised);
    }

    List<ShardFence> KeepLifted(NamespacedName key, IReadOnlyList<ServerReference> servers) =>
        _clusters.Use(key, watched =>
        {
            List<ShardFence> fences =
            [
                .. from shard in watched?.Shards ?? []
                   where watched!.Cluster.Servers[shard.Key].Any(servers.Contains)
                   select shard.Value,
            ];
            fences.ForEach(fence => fence.KeepLifted());
            return fences;
        });

    async Task AwaitTickAsync()
    {
        await _clusters.NotEmpty;
        await Task.Delay(Tick, services.Time);
    }

    void Advance(Watched watched, CancellationToken stopping)
    {
        var (cluster, fences) = watched;
        try
        {
            var others = new PartitionRisk(
                [.. fences.Values.Select(fence => fence.Probe(cluster))], cluster.Exited, cluster.Unused);
            foreach (var (fence, shard) in fences.Values.Zip(others.Shards))
            {
                fence.Act(new FenceSnapshot(shard, others, cluster), stopping);
            }
        }
#pragma warning disable CA1031 // all clusters share this loop, and the controller would stop with it
        catch (Exception e)
#pragma warning restore CA1031
        {
            onFault(cluster.Observation.Key, this, e);
        }
    }

    sealed record Watched(FencedCluster Cluster, SortedDictionary<int, ShardFence> Shards);
}
