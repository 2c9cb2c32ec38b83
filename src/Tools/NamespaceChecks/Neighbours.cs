using System.Collections.Concurrent;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.NamespaceChecks;

/// <summary>The foreign objects in a cluster's namespace, such as those of the Redis that it replaces.</summary>
public sealed record Neighbours
{
    public IReadOnlyList<V1Service> Services { get; init; } = [];

    public IReadOnlyList<V1StatefulSet> Sets { get; init; } = [];

    public IReadOnlyList<V1PodDisruptionBudget> Budgets { get; init; } = [];

    /// <summary>The pods that Slotwise does not manage and that share a Service with the cluster's pods.</summary>
    public IReadOnlyList<V1Pod> Pods { get; init; } = [];

    /// <summary>The foreign Secrets that the spec refers to, or whose name the operator needs for its own.</summary>
    public IReadOnlyList<V1Secret> Secrets { get; init; } = [];

    /// <summary>The foreign ConfigMap, if any, that has the name of the one that the operator would create.</summary>
    public IReadOnlyList<V1ConfigMap> Maps { get; init; } = [];

    /// <summary>The Kubernetes kinds that could not be read, and so were not checked for conflicts.</summary>
    public IReadOnlyList<string> Unread { get; init; } = [];

    internal static async Task<Neighbours> ReadAsync(LiveApi api, RedisCluster cluster, CancellationToken token)
    {
        var (ns, name) = NamespacedName.Of(cluster);
        var unread = new ConcurrentBag<string>();
        var named = ClusterCaches.SecretsReferencedBy(cluster).Select(secret => secret.Name);
        var secrets = FindAsync<V1Secret>(named.Union(NeighbourCheck.NeededSecrets(cluster)));
        var maps = FindAsync<V1ConfigMap>([ClusterNames.ConfigMap(name)]);
        var ofOthers = $"{RedisClusterLabels.Cluster}!={name}";
        var sets = ListAsync<V1StatefulSet>(ofOthers);
        var budgets = ListAsync<V1PodDisruptionBudget>(ofOthers);
        var services = await ListAsync<V1Service>(ofOthers);
        var pods = await Task.WhenAll(
            from service in services
            where NeighbourCheck.Selects(service, NeighbourCheck.PodLabels(cluster))
            let terms = service.Spec!.Selector!.Select(label => $"{label.Key}={label.Value}")
            select ListAsync<V1Pod>(
                $"{string.Join(',', terms)},{RedisClusterLabels.ManagedBy}!={RedisClusterLabels.ManagedByValue}"));
        return new Neighbours
        {
            Services = services,
            Sets = await sets,
            Budgets = await budgets,
            Pods = [.. pods.SelectMany(some => some)],
            Secrets = await secrets,
            Maps = await maps,
            Unread = [.. unread.Distinct().Order(StringComparer.Ordinal)],
        };

        Task<IReadOnlyList<T>> ListAsync<T>(string selector)
            where T : class, IKubernetesObject<T> => TryAsync<T>(async () =>
            {
                var options = new ListOptions { LabelSelector = selector, Limit = null };
                return (await api.RequestAsync(
                    (client, limit) => client.ListAsync<T>(ns, options, limit), token)).Items;
            });

        Task<IReadOnlyList<T>> FindAsync<T>(IEnumerable<string> names)
            where T : class, IKubernetesObject<T> => TryAsync<T>(async () =>
                from found in await Task.WhenAll(names.Select(one => api.FindAsync<T>(new(ns, one), token)))
                where found is not null && found.Metadata.Labels?.GetValueOrDefault(RedisClusterLabels.Cluster) != name
                select found);

        async Task<IReadOnlyList<T>> TryAsync<T>(Func<Task<IEnumerable<T>>> read)
            where T : class, IKubernetesObject<T>
        {
            try
            {
                return [.. await read()];
            }
            catch (Exception error) when (ErrorText.TryDescribe(error) is not null)
            {
                unread.Add(KubernetesKind.Of<T>().Plural);
                return [];
            }
        }
    }
}
