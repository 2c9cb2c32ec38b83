using System.Text.Json;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// What is costly to derive, kept from one pass over a cluster to the next. A result holds as long as everything that
/// it follows from has the same value, whichever objects carry it. Losing a result only costs time.
/// </summary>
public sealed class LastingResults
{
    readonly OrderedDictionary<string, (object Source, object Result)> _results = [];

    /// <param name="what">What is derived. Only its last result is kept.</param>
    /// <param name="source">The values that it follows from, besides the cluster's spec.</param>
    /// <param name="derive">Derives it.</param>
    public T GetOrDerive<T>(string what, object source, Func<T> derive)
        where T : notnull
    {
        if (!_results.TryGetValue(what, out var known) || !known.Source.Equals(source))
        {
            _results[what] = known = (source, derive());
        }

        return (T)known.Result;
    }
}

/// <summary>The lasting results of every cluster.</summary>
public sealed class ResultsByCluster
{
    readonly Lock _gate = new();
    readonly SortedDictionary<NamespacedName, Kept> _byCluster = [];

    /// <summary>
    /// The results that still hold: none after a change of the spec, or for a later cluster of the same name. The spec
    /// is compared as a whole. Its generation can stay the same, as when the schema has new defaults.
    /// </summary>
    public LastingResults Of(RedisCluster cluster)
    {
        var key = NamespacedName.Of(cluster);
        lock (_gate)
        {
            var known = _byCluster.GetValueOrDefault(key);
            if (known?.Uid != cluster.Metadata.Uid || !IsSame(known!.Spec, cluster.Spec))
            {
                known = new Kept(cluster.Metadata.Uid, cluster.Spec, new LastingResults());
            }

            // The latest instance is kept, so that the next pass need not compare the values.
            _byCluster[key] = known with { Spec = cluster.Spec };
            return known.Results;
        }
    }

    /// <summary>Forgets a cluster that was deleted.</summary>
    public void Forget(NamespacedName cluster)
    {
        lock (_gate)
        {
            _byCluster.Remove(cluster);
        }
    }

    static bool IsSame(RedisClusterSpec spec, RedisClusterSpec other) =>
        ReferenceEquals(spec, other) || Text(spec) == Text(other);

    static string Text(RedisClusterSpec spec) =>
        JsonSerializer.Serialize(new RedisCluster { Spec = spec }, RedisCluster.JsonTypeInfo);

    sealed record Kept(string? Uid, RedisClusterSpec Spec, LastingResults Results);
}
