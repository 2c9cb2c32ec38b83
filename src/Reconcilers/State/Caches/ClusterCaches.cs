using Slotwise.Kubernetes.Cache;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// The informer caches that a reconcile reads. Except for RedisClusters, nodes and NetworkPolicies, they hold only
/// labelled objects.
/// </summary>
public sealed record ClusterCaches
{
    public required IObjectCache<RedisCluster> Clusters { get; init; }

    public required IObjectCache<V1Pod> Pods { get; init; }

    public required IObjectCache<V1Service> Services { get; init; }

    public required IObjectCache<V1ConfigMap> ConfigMaps { get; init; }

    public required IObjectCache<V1Secret> Secrets { get; init; }

    public required IObjectCache<V1NetworkPolicy> NetworkPolicies { get; init; }

    public required IObjectCache<V1PodDisruptionBudget> DisruptionBudgets { get; init; }

    public required IObjectCache<V1StatefulSet> StatefulSets { get; init; }

    public required IObjectCache<V1PersistentVolumeClaim> Claims { get; init; }

    public required IObjectCache<V1Node> Nodes { get; init; }

    /// <summary>
    /// Returns the Secrets that a spec references and that have synced; null for one that does not exist.
    /// </summary>
    public required Func<RedisCluster, IReadOnlyDictionary<string, V1Secret?>> ReferencedSecrets { get; init; }

    public required INamedObjects<V1Certificate> Certificates { get; init; }

    public required INamedObjects<V1Deployment> Gateways { get; init; }

    /// <summary>Returns the pods of a cluster's gateway; null until their cache has synced.</summary>
    public Func<NamespacedName, IReadOnlyList<V1Pod>?> GatewayPods { get; init; } = _ => [];

    /// <summary>Returns the Deployment and pods that copy a standby's source. CLI commands do not read them.</summary>
    public Func<NamespacedName, FollowerObservation> Followers { get; init; } = _ => new();

    /// <summary>Returns the objects of a cluster's archiver; null until their caches have synced.</summary>
    public Func<RedisCluster, ArchiverObservation?> Archivers { get; init; } = _ => null;

    public TerminatedPods TerminatedPods { get; init; } = new();

    /// <summary>
    /// The cluster that an object names in its label; null if it names none. A NetworkPolicy that is not one of that
    /// cluster's own belongs to <see cref="OthersIn"/> its namespace.
    /// </summary>
    public static NamespacedName? OwnerOf(IKubernetesObject obj)
    {
        var ns = obj.Metadata.NamespaceProperty ?? "";
        var cluster = obj.Metadata.Labels?.GetValueOrDefault(RedisClusterLabels.Cluster);
        return obj is V1NetworkPolicy policy && (cluster is null || !Policies.IsNameOf(cluster, policy)) ? OthersIn(ns)
            : cluster is null ? null
            : new NamespacedName(ns, cluster);
    }

    /// <summary>The key under which the cache holds a namespace's NetworkPolicies that belong to no cluster.</summary>
    public static NamespacedName OthersIn(string ns) => new(ns, "");

    /// <summary>Returns the names of the password and TLS Secrets that a cluster's spec references.</summary>
    public static IEnumerable<NamespacedName> SecretsReferencedBy(RedisCluster cluster)
    {
        var references = cluster.Spec.Users.SelectMany(user => user.PasswordSecrets)
            .Concat(cluster.Spec.Auth is { Enabled: true, PasswordSecret: { } password } ? [password] : []);
        string[] certificates = ClusterNames.TlsSecret(cluster) is { } secret ? [secret] : [];
        string[] roots = cluster.Spec.Tls?.CaSecret is { } more ? [more.Name] : [];
        var names = references.Select(reference => reference.Name).Concat(certificates).Concat(roots);
        return names.Distinct(StringComparer.Ordinal)
            .Select(name => new NamespacedName(cluster.Metadata.NamespaceProperty!, name));
    }

    /// <summary>Returns the Certificate to watch, only if the spec uses cert-manager, which is optional.</summary>
    public static IEnumerable<NamespacedName> CertificatesOf(RedisCluster cluster) =>
        cluster.Spec.Tls?.CertManager is null
            ? []
            : [new(cluster.Metadata.NamespaceProperty!, ClusterNames.Certificate(cluster.Metadata.Name!))];

    /// <summary>Returns the name of the gateway Deployment to watch; none unless the cluster is exposed.</summary>
    public static IEnumerable<NamespacedName> GatewaysOf(RedisCluster cluster) => cluster.Spec.IsExposed
        ? [new(cluster.Metadata.NamespaceProperty!, ClusterNames.Gateway(cluster.Metadata.Name!))]
        : [];

    public static IEnumerable<NamespacedName> ArchiversOf(RedisCluster cluster) => cluster.Spec.IsArchived
        ? [new(cluster.Metadata.NamespaceProperty!, ArchiverObjects.NameOf(cluster.Metadata.Name!))]
        : [];

    public static IEnumerable<NamespacedName> ArchiveClaimsOf(RedisCluster cluster) =>
        cluster.Spec is { IsArchived: true, Backup.Store.Volume: { } volume }
            ? [new(cluster.Metadata.NamespaceProperty!, volume.ClaimName)]
            : [];

    /// <summary>Builds the <see cref="Archivers"/> function from the given caches.</summary>
    public static Func<RedisCluster, ArchiverObservation?> ArchiversIn(
        INamedObjects<V1Deployment> deployments,
        INamedObjects<V1PersistentVolumeClaim> claims,
        Func<NamespacedName, IReadOnlyList<V1Pod>?> podsOf) => cluster =>
        {
            V1PersistentVolumeClaim? claim = null;
            return deployments.TryGet(ArchiversOf(cluster).Single(), out var deployment)
                && podsOf(NamespacedName.Of(cluster)) is { } pods
                && ArchiveClaimsOf(cluster).All(name => claims.TryGet(name, out claim))
                    ? new ArchiverObservation(deployment, pods) { Claim = claim }
                    : null;
        };

    /// <summary>Builds the <see cref="ReferencedSecrets"/> function from a cache of untrimmed Secrets.</summary>
    public static Func<RedisCluster, IReadOnlyDictionary<string, V1Secret?>> SecretsIn(INamedObjects<V1Secret> cache) =>
        cluster => ClusterObserver.ReadNamed(cache, SecretsReferencedBy(cluster));

    /// <summary>The cluster of the pod with this uid; null if there is no such pod.</summary>
    public NamespacedName? FindClusterOf(string podUid) =>
        Pods.List().FirstOrDefault(pod => pod.Metadata.Uid == podUid) is { } pod ? OwnerOf(pod) : null;

    /// <summary>Returns a cluster with its stored defaults filled in; null if it does not exist.</summary>
    public RedisCluster? FindWithDefaults(NamespacedName key)
    {
        if (Clusters.Get(key) is not { } cluster)
        {
            return null;
        }

        var objects = Read(key);
        var record = DefaultedCluster.FindRecord(DefaultedCluster.FindTraces(cluster, objects));
        var servers = DefaultedCluster.FindServers(cluster, objects, Pods.OwnedBy(key));
        return DefaultedCluster.Of(cluster.Spec, record, servers).ApplyTo(cluster);
    }

    public ClusterObjects Read(NamespacedName cluster) => new()
    {
        Services = Services.OwnedBy(cluster),
        ConfigMaps = ConfigMaps.OwnedBy(cluster),
        Secrets = Secrets.OwnedBy(cluster),
        NetworkPolicies = NetworkPolicies.OwnedBy(cluster),
        DisruptionBudgets = DisruptionBudgets.OwnedBy(cluster),
        StatefulSets = StatefulSets.OwnedBy(cluster),
        Claims = Claims.OwnedBy(cluster),
    };
}

/// <summary>The Kubernetes objects that carry one cluster's label, except its pods.</summary>
public sealed record ClusterObjects
{
    public IReadOnlyList<V1Service> Services { get; init; } = [];

    public IReadOnlyList<V1ConfigMap> ConfigMaps { get; init; } = [];

    public IReadOnlyList<V1Secret> Secrets { get; init; } = [];

    public IReadOnlyList<V1NetworkPolicy> NetworkPolicies { get; init; } = [];

    public IReadOnlyList<V1PodDisruptionBudget> DisruptionBudgets { get; init; } = [];

    public IReadOnlyList<V1StatefulSet> StatefulSets { get; init; } = [];

    public IReadOnlyList<V1PersistentVolumeClaim> Claims { get; init; } = [];

    public IEnumerable<IKubernetesObject> All =>
        [.. Services, .. ConfigMaps, .. Secrets, .. NetworkPolicies, .. DisruptionBudgets, .. StatefulSets, .. Claims];
}
