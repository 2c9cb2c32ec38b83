using Slotwise.Kubernetes.Cache;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// The caches that a pass reads. Except for clusters and hosts, they hold only objects with the cluster's label.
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

    public required IObjectCache<V1Node> Hosts { get; init; }

    /// <summary>
    /// The Secrets that a resource names, as far as they were read; null for one that does not exist.
    /// </summary>
    public required Func<RedisCluster, IReadOnlyDictionary<string, V1Secret?>> NamedSecrets { get; init; }

    public required INamedObjects<V1Certificate> Certificates { get; init; }

    public required INamedObjects<V1Deployment> Gateways { get; init; }

    /// <summary>The pods of a cluster's gateway; null while they have not been read.</summary>
    public Func<NamespacedName, IReadOnlyList<V1Pod>?> GatewayPods { get; init; } = _ => [];

    /// <summary>The Deployment and the pods of a cluster's follower. Only the operator reads them.</summary>
    public Func<NamespacedName, FollowerObservation> Followers { get; init; } = _ => new();

    /// <summary>The objects of a cluster's archiver; null while they have not been read.</summary>
    public Func<RedisCluster, ArchiverObservation?> Archivers { get; init; } = _ => null;

    public EndedPods EndedPods { get; init; } = new();

    /// <summary>The cluster that an object names in its label; null if it names none.</summary>
    public static NamespacedName? OwnerOf(IKubernetesObject obj) =>
        obj.Metadata.Labels is { } labels && labels.TryGetValue(RedisClusterLabels.Cluster, out var cluster)
            ? new NamespacedName(obj.Metadata.NamespaceProperty ?? "", cluster)
            : null;

    /// <summary>The Secrets that a resource names, in which users keep passwords and a certificate.</summary>
    public static IEnumerable<NamespacedName> SecretsNamedBy(RedisCluster cluster)
    {
        var references = cluster.Spec.Users.SelectMany(user => user.PasswordSecrets)
            .Concat(cluster.Spec.Auth is { Enabled: true, PasswordSecret: { } password } ? [password] : []);
        string[] certificates = ClusterNames.TlsSecret(cluster) is { } secret ? [secret] : [];
        string[] roots = cluster.Spec.Tls?.CaSecret is { } more ? [more.Name] : [];
        var names = references.Select(reference => reference.Name).Concat(certificates).Concat(roots);
        return names.Distinct(StringComparer.Ordinal)
            .Select(name => new NamespacedName(cluster.Metadata.NamespaceProperty!, name));
    }

    /// <summary>Only a resource that asks for it is given a watch, as cert-manager need not be installed.</summary>
    public static IEnumerable<NamespacedName> CertificatesOf(RedisCluster cluster) =>
        cluster.Spec.Tls?.CertManager is null
            ? []
            : [new(cluster.Metadata.NamespaceProperty!, ClusterNames.Certificate(cluster.Metadata.Name!))];

    /// <summary>Likewise, as the roles of an earlier release do not allow watching Deployments.</summary>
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

    /// <summary>The <see cref="Archivers"/> of these caches.</summary>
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

    /// <summary>The <see cref="NamedSecrets"/> of a cache that holds them whole.</summary>
    public static Func<RedisCluster, IReadOnlyDictionary<string, V1Secret?>> SecretsIn(INamedObjects<V1Secret> cache) =>
        cluster => ClusterObserver.ReadNamed(cache, SecretsNamedBy(cluster));

    /// <summary>The cluster of the pod with this uid; null if there is no such pod.</summary>
    public NamespacedName? FindClusterOf(string podUid) =>
        Pods.List().FirstOrDefault(pod => pod.Metadata.Uid == podUid) is { } pod ? OwnerOf(pod) : null;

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
