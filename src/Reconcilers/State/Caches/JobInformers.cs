using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Cache;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// The caches of RedisBackups, RedisRestores, Jobs and their pods, indexed by cluster. Reconciles of a RedisCluster do
/// not wait for them to sync, as the CRDs or the RBAC permissions may be missing.
/// </summary>
public sealed class JobInformers
{
    readonly List<IInformer> _all = [];
    readonly List<IInformer> _restoreInformers = [];
    readonly CombinedCache<RedisBackup> _backups;
    readonly CombinedCache<RedisRestore> _restores;
    readonly CombinedCache<V1Job> _jobs;
    readonly CombinedCache<V1Pod> _pods;

    public JobInformers(
        IKubernetesApi api, IReadOnlyList<string> namespaces, TimeProvider time, Random random, ILogger logger)
    {
        const string Label = RedisClusterLabels.Job;
        _backups = Add<RedisBackup>(selector: null, backup => backup.Spec.Cluster, transform: null);
        _jobs =
            Add<V1Job>(Label, job => job.Metadata.Labels?.GetValueOrDefault(Label), job => job with { Spec = null });
        _pods =
            Add<V1Pod>(Label, pod => pod.Metadata.Labels?.GetValueOrDefault(Label), pod => pod with { Spec = null });
        _restores = Add<RedisRestore>(selector: null, restore => restore.Spec.Cluster, transform: null);

        CombinedCache<T> Add<T>(string? selector, Func<T, string?> clusterOf, Func<T, T>? transform)
            where T : class, IKubernetesObject<T>
        {
            var options = new InformerOptions<T>
            {
                LabelSelector = selector,
                Transform = transform,
                OwnerOf = obj => new(obj.Metadata.NamespaceProperty!, clusterOf(obj) ?? ""),
            };
            var informers = namespaces.DefaultIfEmpty()
                .Select(ns => new Informer<T>(api, options with { Namespace = ns }, time, random, logger))
                .ToList();
            informers.ForEach(one => one.AddHandler((old, now) => Changed?.Invoke(one.OwnerOf((now ?? old)!)!.Value)));
            (typeof(T) == typeof(RedisRestore) ? _restoreInformers : _all).AddRange(informers);
            return new CombinedCache<T>(informers);
        }
    }

    /// <summary>Called with the owning cluster whenever a RedisBackup, RedisRestore, Job or Job pod changes.</summary>
    public Action<NamespacedName>? Changed { get; set; }

    public required OperatorImageFinder FindImage { get; init; }

    public IReadOnlyList<IInformer> All => _all;

    /// <summary>The RedisRestore informers, kept separate so that backups work without that CRD.</summary>
    public IReadOnlyList<IInformer> RestoreInformers => _restoreInformers;

    /// <summary>The unfinished RedisRestores of all clusters.</summary>
    public IEnumerable<RedisRestore> UnfinishedRestores => _restores.List().Where(RestoreRun.IsUnfinished);

    /// <summary>Returns a cluster's backups, restores and Jobs; null until the caches have synced.</summary>
    public JobObservation? Read(NamespacedName key, RedisClusterSpec? spec)
    {
        string? image = null;
        var restores = _restoreInformers.TrueForAll(informer => informer.HasSynced) ? ReadRestores(key) : null;
        var needsImage = restores is [_, ..]
            || spec is { Backup: not null } or { RestoreFrom: not null } or { Follow: not null };
        if (!_all.TrueForAll(informer => informer.HasSynced) || (needsImage && !FindImage(key, out image)))
        {
            return null;
        }

        return new JobObservation([.. _backups.OwnedBy(key).OrderBy(one => one.Metadata.CreationTimestamp)], image)
        {
            Jobs = _jobs.OwnedBy(key),
            Pods = [.. _pods.OwnedBy(key).Where(pod => !pod.Metadata.Labels!.ContainsKey(RedisClusterLabels.Archiver))],
            Source = spec?.RestoreFrom?.Backup is { } name ? _backups.Get(new(key.Namespace, name)) : null,
            Restores = restores,
            MountedStores = needsImage
                ? StoreAffinity.MountedBy(_pods.List().Where(pod => pod.Metadata.NamespaceProperty == key.Namespace))
                : [],
        };
    }

    List<RequestedRestore> ReadRestores(NamespacedName key) =>
    [
        .. from restore in _restores.OwnedBy(key)
           orderby restore.Metadata.CreationTimestamp
           let name = restore.Spec.From.Backup
           select new RequestedRestore(restore, name is null ? null : _backups.Get(new(key.Namespace, name))),
    ];
}
