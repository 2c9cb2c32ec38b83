using Slotwise.Entities.Validation;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Keeps a former primary or a standby read-only when it is deleted and recreated. Its <see cref="WriteRecord"/> is
/// deleted with its Secret, so its PVCs carry a copy, and its namespace keeps a <see cref="SwitchoverMarker"/>. A
/// forced switchover is also detected from the record of a successor in that namespace.
/// </summary>
public static class InheritedReadOnly
{
    /// <summary>The PVC annotation that says why its keys must stay read-only, even in a later cluster.</summary>
    public static readonly Annotation<WriteRecord> Annotation =
        new("slotwise.dev/writes", StoredOn.Claim, Lasts.WhileNeeded, WriteRecord.Codec);

    /// <summary>Returns the write record that a new cluster inherits; null if it starts writable.</summary>
    public static WriteRecord? Find(ClusterObservation seen)
    {
        if (seen.CredentialsSecret is not null)
        {
            return null;
        }

        var recorded = seen.Objects.Claims.Where(claim => !VolumeClaims.WillBeDeleted(claim, seen.Cluster))
            .Select(Annotation.Read)
            .OfType<WriteRecord>()
            .MaxBy(record => (record.DeniesReads, record.IsHandedOver, record.Stage));
        return seen.SuccessorToken is { } token && token != recorded?.OwnToken
            ? (recorded ?? new WriteRecord()) with { IsHandedOver = true, OwnToken = token }
            : recorded;
    }

    /// <summary>
    /// Returns the PVC annotation for a record. It omits the proof that the keys are unchanged. It also omits the
    /// instruction to keep a former source read-only, as the user may have gone back to that source.
    /// </summary>
    public static AnnotationChange AnnotationFor(WriteRecord record) => Annotation.To(
        record.Stage == FollowStage.Following
            ? record with { IsUnchanged = false, Restore = null, CompletedRestores = null }
        : record is { OwnToken: null, PartialRestore: null } ? null
        : new WriteRecord
        {
            OwnToken = record.OwnToken,
            IsHandedOver = record.IsHandedOver,
            HasVectorSets = record.HasVectorSets,
            PartialRestore = record.PartialRestore is { } partialRestore
                ? partialRestore with { HasBegun = true }
                : null,
        });

    /// <summary>Returns a successor's switchover token, unless it and its keys are known to be gone.</summary>
    public static int? FindSuccessorToken(ClusterCaches caches, NamespacedName key) =>
        SwitchoverMarker.Annotation.Read(SwitchoverMarker.FindMap(caches.Read(key), key)) is { } marker
        && (marker.Successor is null || MayHaveKeys(caches, key with { Name = marker.Successor }, key))
            ? marker.Token
            : FindPromotedToken(caches, key);

    /// <summary>Returns the cluster that takes over from this one. Other namespaces are never trusted.</summary>
    public static string? FindSuccessor(ClusterCaches caches, NamespacedName key, WriteRecord? own) => (
        from other in own is { IsHandedOver: true } ? caches.Clusters.List() : []
        where other.Spec.Follow is not null && other.Metadata.NamespaceProperty == key.Namespace
        let record = RecordOf(caches, other)
        where record?.Stage == FollowStage.Following
            ? other.Spec.Follow!.Promote is not null && RefersTo(other.Spec.Follow, key)
            : TokenOf(record) == own!.OwnToken
        select other.Metadata.Name).FirstOrDefault();

    /// <summary>
    /// Whether the successor may have the keys. If recreated, it may have them from PVCs or a backup.
    /// </summary>
    static bool MayHaveKeys(ClusterCaches caches, NamespacedName successor, NamespacedName former) =>
        caches.Clusters.Get(successor) is { } cluster
            ? !IsStandbyOf(former, cluster, RecordOf(caches, cluster))
            : caches.Claims.OwnedBy(successor).Any(claim => claim.Metadata.DeletionTimestamp is null);

    static bool IsStandbyOf(NamespacedName source, RedisCluster cluster, WriteRecord? record) =>
        RefersTo(cluster.Spec.Follow, source) && cluster.Spec.Follow!.Promote is null
        && record is null or { Stage: FollowStage.Following };

    /// <summary>
    /// Returns the token of a cluster in this namespace that was promoted from this one. A source given by address may
    /// have been a plain server, so it counts only after a forced promotion, which leaves no switchover marker.
    /// </summary>
    static int? FindPromotedToken(ClusterCaches caches, NamespacedName key) => (
        from other in caches.Clusters.List()
        where RefersTo(other.Spec.Follow, key) && other.Metadata.NamespaceProperty == key.Namespace
        let record = RecordOf(caches, other)
        where record is { Stage: >= FollowStage.Cleaning, IsHandedOver: false } && RefersTo(record.Follow, key)
            && (record.WasForced || record.Follow!.Cluster is not null)

        // A source that was left writable may still serve other applications.
        where record.SourceToken is not null || record.Follow is { Keys: null or [], ChosenDatabase: null or 0 }
        select TokenOf(record)).Max();

    /// <summary>Whether <c>spec.follow</c> refers to this cluster, by its name or its Service's name.</summary>
    static bool RefersTo(RedisClusterFollow? follow, NamespacedName key) =>
        (FollowAddress.Parse(follow?.Address)?.Host.Split('.')) switch
        {
            null => follow?.Cluster == key.Name,
            [var service] => service == key.Name,
            [var service, var ns, .. ([] or ["svc", ..])] => service == key.Name && ns == key.Namespace,
            _ => false,
        };

    /// <summary>Returns a switchover's token. A forced one has none, so the time following began is used.</summary>
    static int? TokenOf(WriteRecord? successor) =>
        successor?.SourceToken ?? (int?)successor?.FollowsSince?.ToUnixTimeSeconds();

    static WriteRecord? RecordOf(ClusterCaches caches, RedisCluster cluster) =>
        WriteRecord.Read(ClusterObservation.FindCredentials(cluster, caches.Read(NamespacedName.Of(cluster))));
}
