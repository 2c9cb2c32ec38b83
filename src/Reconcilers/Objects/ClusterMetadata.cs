namespace Slotwise.Reconcilers.Objects;

/// <summary>The labels and owner references of a cluster's objects.</summary>
public static class ClusterMetadata
{
    /// <summary>All annotations of the operator begin with it.</summary>
    public const string AnnotationPrefix = "slotwise.dev/";

    /// <summary>On pods whose servers serve, while the Service of clients cannot go by the readiness of pods.</summary>
    public const string ServingLabel = "slotwise.dev/serving";

    /// <summary>The labels that select every pod of the cluster.</summary>
    public static SortedDictionary<string, string> Selector(RedisCluster cluster) => new(StringComparer.Ordinal)
    {
        [RedisClusterLabels.Cluster] = cluster.Metadata.Name!,
    };

    /// <summary>The labels that select every pod of a shard.</summary>
    public static SortedDictionary<string, string> ShardSelector(RedisCluster cluster, int shard)
    {
        var labels = Selector(cluster);
        labels[RedisClusterLabels.Shard] = shard.ToString(CultureInfo.InvariantCulture);
        return labels;
    }

    public static SortedDictionary<string, string> Labels(RedisCluster cluster, int? shard = null)
    {
        var labels = shard is { } index ? ShardSelector(cluster, index) : Selector(cluster);
        labels[RedisClusterLabels.Name] = RedisClusterLabels.NameValue;
        labels[RedisClusterLabels.Instance] = cluster.Metadata.Name!;
        labels[RedisClusterLabels.ManagedBy] = RedisClusterLabels.ManagedByValue;
        return labels;
    }

    /// <summary>
    /// The labels of objects that outlive the cluster. They lack <see cref="RedisClusterLabels.Instance"/>: Argo CD
    /// recognizes its own objects by that label, and would delete those that have no owner.
    /// </summary>
    public static SortedDictionary<string, string> KeptLabels(RedisCluster cluster, int? shard)
    {
        var labels = Labels(cluster, shard);
        labels.Remove(RedisClusterLabels.Instance);
        return labels;
    }

    /// <summary>Metadata of an object that is deleted with the cluster.</summary>
    public static V1ObjectMeta Owned(RedisCluster cluster, string name, int? shard = null) => new V1ObjectMeta
    {
        Name = name,
        NamespaceProperty = cluster.Metadata.NamespaceProperty,
        Labels = Labels(cluster, shard),
        OwnerReferences = [Owner(cluster) with { Controller = true }],
    }.WithCommon(cluster.Spec);

    /// <summary>
    /// Has an object deleted with the cluster. The cluster is not its controller, so this also fits objects that a
    /// StatefulSet made.
    /// </summary>
    public static V1OwnerReference Owner(RedisCluster cluster) => new()
    {
        ApiVersion = cluster.ApiVersion,
        Kind = cluster.Kind,
        Name = cluster.Metadata.Name!,
        Uid = cluster.Metadata.Uid!,
        BlockOwnerDeletion = true,
    };

    /// <summary>The group counts, as other operators call their kind RedisCluster too.</summary>
    public static bool IsNamesakeOf(this V1OwnerReference owner, V1OwnerReference other) =>
        (owner.Kind, owner.Name) == (other.Kind, other.Name)
        && owner.ApiVersion.Split('/')[0] == other.ApiVersion.Split('/')[0];

    /// <summary>The index of the shard that an object belongs to; null for an object of no shard.</summary>
    public static int? ShardOf(V1ObjectMeta metadata) =>
        metadata.Labels is { } labels
        && labels.TryGetValue(RedisClusterLabels.Shard, out var text)
        && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
            ? shard
            : null;

    /// <summary>Whether the object is deleted with this very cluster.</summary>
    public static bool IsOwnedBy(this V1ObjectMeta metadata, string? clusterUid) =>
        metadata.OwnerReferences?.Any(owner => owner.Uid == clusterUid) == true;

    /// <summary>
    /// Whether the object is controlled by this very cluster, not by an earlier one of the same name.
    /// </summary>
    public static bool IsControlledBy(this V1ObjectMeta metadata, string? ownerUid) =>
        metadata.OwnerReferences?.Any(owner => owner.Controller == true && owner.Uid == ownerUid) == true;
}
