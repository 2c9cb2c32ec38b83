namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Reads the volume claims that the StatefulSets made. The claims belong to the operator, which grows and deletes them.
/// </summary>
public static class VolumeClaims
{
    const string StorageResource = "storage";

    /// <summary>What a pod has in place of a volume: a directory that ends with the pod.</summary>
    public static IReadOnlyList<V1Volume> Directory { get; } =
        [new() { Name = ClusterNames.DataVolume, EmptyDir = new() }];

    /// <summary>Whether the pod has only that <see cref="Directory"/>.</summary>
    public static bool IsAbsentFrom(V1PodSpec? pod) =>
        pod?.Volumes?.Any(volume => volume is { Name: ClusterNames.DataVolume, EmptyDir: not null }) == true;

    /// <summary>Whether a provisioner made the volume for the host of its first pod, and would do so again.</summary>
    public static bool FollowedItsPod(V1PersistentVolumeClaim? claim) =>
        IsMarked(claim, "volume.kubernetes.io/selected-node");

    /// <summary>Whether the claim was created with the name of its volume. Otherwise Kubernetes sets it.</summary>
    public static bool NamedItsVolume(V1PersistentVolumeClaim claim) =>
        claim.Spec?.VolumeName is { Length: > 0 } && !IsMarked(claim, "pv.kubernetes.io/bound-by-controller");

    /// <summary>The requested size; null where the claim does not say.</summary>
    public static Quantity? RequestOf(V1PersistentVolumeClaim? claim) => Read(claim?.Spec?.Resources?.Requests);

    /// <summary>The size of the volume; null until it is bound.</summary>
    public static Quantity? CapacityOf(V1PersistentVolumeClaim? claim) => Read(claim?.Status?.Capacity);

    /// <summary>The size of the volumes that a StatefulSet makes; null where it makes none.</summary>
    public static Quantity? SizeOf(V1StatefulSet? set) => RequestOf(TemplateOf(set));

    /// <summary>The template of the claims that a StatefulSet makes; null where it makes none.</summary>
    public static V1PersistentVolumeClaim? TemplateOf(V1StatefulSet? set) =>
        set?.Spec?.VolumeClaimTemplates?.FirstOrDefault(template => template.Metadata.Name == ClusterNames.DataVolume);

    /// <summary>
    /// Whether the claim is about to be deleted, by a user or with an earlier cluster of the same name that owns it.
    /// Nothing may be written to such a volume.
    /// </summary>
    public static bool WillBeDeleted(V1PersistentVolumeClaim claim, RedisCluster cluster) =>
        claim.Metadata.DeletionTimestamp is not null
        || claim.Metadata.OwnerReferences?.Any(owner => IsEarlierCluster(owner, cluster)) == true;

    static bool IsMarked(V1PersistentVolumeClaim? claim, string annotation) =>
        claim?.Metadata.Annotations?.ContainsKey(annotation) == true;

    static bool IsEarlierCluster(V1OwnerReference owner, RedisCluster cluster) =>
        owner.IsNamesakeOf(ClusterMetadata.Owner(cluster)) && owner.Uid != cluster.Metadata.Uid;

    /// <summary>A size as a map of resources.</summary>
    public static IReadOnlyDictionary<string, Quantity> StorageRequest(Quantity size) =>
        new SortedDictionary<string, Quantity>(StringComparer.Ordinal) { [StorageResource] = size };

    static Quantity? Read(IReadOnlyDictionary<string, Quantity>? amounts) =>
        amounts is not null && amounts.TryGetValue(StorageResource, out var amount) ? amount : (Quantity?)null;
}
