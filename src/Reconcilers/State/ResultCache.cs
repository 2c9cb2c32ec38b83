using System.Text.Json;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Caches results that are costly to compute across the reconciles of one cluster. A result stays valid while its
/// inputs are equal by value. Losing a result only costs time.
/// </summary>
public sealed class ResultCache
{
    readonly OrderedDictionary<string, (object Source, object Result)> _results = [];

    /// <summary>Returns the cached result if its inputs are unchanged, and otherwise computes it.</summary>
    /// <param name="cacheKey">The cache key. Only the last result is kept for each key.</param>
    /// <param name="source">The inputs of the result, other than the cluster's spec.</param>
    public T GetOrCompute<T>(string cacheKey, object source, Func<T> compute)
        where T : notnull
    {
        if (!_results.TryGetValue(cacheKey, out var known) || !known.Source.Equals(source))
        {
            _results[cacheKey] = known = (source, compute());
        }

        return (T)known.Result;
    }
}

/// <summary>Holds the <see cref="ResultCache"/> of every cluster.</summary>
public sealed class ResultCaches
{
    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, CachedResults> _byCluster = [];

    /// <summary>
    /// Returns the cluster's cache, which is reset when the spec changes or the cluster is recreated. The whole spec is
    /// compared, as it can change without a new generation, for example when the CRD has new defaults.
    /// </summary>
    public ResultCache Of(RedisCluster cluster)
    {
        var key = NamespacedName.Of(cluster);
        lock (_lock)
        {
            var known = _byCluster.GetValueOrDefault(key);
            if (known?.Uid != cluster.Metadata.Uid || !IsSame(known!.Spec, cluster.Spec))
            {
                known = new CachedResults(cluster.Metadata.Uid, cluster.Spec, new ResultCache());
            }

            // Store the latest spec object, so that the next reconcile can compare specs by reference.
            _byCluster[key] = known with { Spec = cluster.Spec };
            return known.Results;
        }
    }

    public void Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            _byCluster.Remove(cluster);
        }
    }

    static bool IsSame(RedisClusterSpec spec, RedisClusterSpec other) =>
        ReferenceEquals(spec, other) || Text(spec) == Text(other);

    static string Text(RedisClusterSpec spec) =>
        JsonSerializer.Serialize(new RedisCluster { Spec = spec }, RedisCluster.JsonTypeInfo);

    sealed record CachedResults(string? Uid, RedisClusterSpec Spec, ResultCache Results);
}
