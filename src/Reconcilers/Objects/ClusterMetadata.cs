namespace Slotwise.Reconcilers.Objects;

/// <summary>The labels and owner references of a cluster's objects.</summary>
public static class ClusterMetadata
{
    /// <summary>The prefix of all of the operator's annotations.</summary>
    public const string AnnotationPrefix = "slotwise.dev/";

    /// <summary>
    /// The label of pods whose server is serving. The client Service selects by it at times when it cannot rely on pod
    /// readiness.
    /// </summary>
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
    public static SortedDictionary<string, string> RetainedLabels(RedisCluster cluster, int? shard)
    {
        var labels = Labels(cluster, shard);
        labels.Remove(RedisClusterLabels.Instance);
        return labels;
    }

    /// <summary>Returns the metadata of an object that the cluster controls, and that is deleted with it.</summary>
    public static V1ObjectMeta Owned(RedisCluster cluster, string name, int? shard = null) => new V1ObjectMeta
    {
        Name = name,
        NamespaceProperty = cluster.Metadata.NamespaceProperty,
        Labels = Labels(cluster, shard),
        OwnerReferences = [Owner(cluster) with { Controller = true }],
    }.WithCommon(cluster.Spec);

    /// <summary>Builds the metadata of a Secret that belongs to one ACL user, whose name is in a label.</summary>
    public static V1ObjectMeta OwnedForUser(RedisCluster cluster, string name, string user)
    {
        var metadata = Owned(cluster, name);
        var labels = new SortedDictionary<string, string>(metadata.Labels!.ToDictionary(), StringComparer.Ordinal)
        {
            [RedisClusterLabels.User] = user,
        };
        return metadata with { Labels = labels };
    }

    /// <summary>
    /// Returns an owner reference that has an object deleted with the cluster. It is not a controller reference, so it
    /// also suits objects that a StatefulSet created.
    /// </summary>
    public static V1OwnerReference Owner(RedisCluster cluster) => new()
    {
        ApiVersion = cluster.ApiVersion,
        Kind = cluster.Kind,
        Name = cluster.Metadata.Name!,
        Uid = cluster.Metadata.Uid!,
        BlockOwnerDeletion = true,
    };

    /// <summary>Whether two owners have the same name, kind and API group; other operators use this kind too.</summary>
    public static bool HasSameKindAndName(this V1OwnerReference owner, V1OwnerReference other) =>
        (owner.Kind, owner.Name) == (other.Kind, other.Name)
        && owner.ApiVersion.Split('/')[0] == other.ApiVersion.Split('/')[0];

    /// <summary>The index of the shard that an object belongs to; null for an object of no shard.</summary>
    public static int? ShardOf(V1ObjectMeta metadata) =>
        metadata.Labels is { } labels
        && labels.TryGetValue(RedisClusterLabels.Shard, out var text)
        && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
            ? shard
            : null;

    /// <summary>Whether the object has an owner reference to the cluster with this UID.</summary>
    public static bool IsOwnedBy(this V1ObjectMeta metadata, string? clusterUid) =>
        metadata.OwnerReferences?.Any(owner => owner.Uid == clusterUid) == true;

    /// <summary>
    /// Whether the object's controller has this UID, and so is not an earlier cluster of the same name.
    /// </summary>
    public static bool IsControlledBy(this V1ObjectMeta metadata, string? ownerUid) =>
        metadata.OwnerReferences?.Any(owner => owner.Controller == true && owner.Uid == ownerUid) == true;
}
