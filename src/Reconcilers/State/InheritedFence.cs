using Slotwise.Entities.Validation;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Keeps a former primary or a standby read-only when it is deleted and applied again. Its <see cref="WriteRecord"/>
/// goes with its Secret, so its claims carry a copy, and its namespace keeps a <see cref="HandoverMark"/>. A successor
/// in that namespace also bears witness of a forced switchover.
/// </summary>
public static class InheritedFence
{
    /// <summary>Why a claim's keys must not be written to, also under a later cluster.</summary>
    public static readonly Annotation<WriteRecord> Annotation =
        new("slotwise.dev/writes", Carrier.Claim, Lasts.WhileNeeded, WriteRecord.Codec);

    /// <summary>The record with which a new cluster begins; null where it begins open.</summary>
    public static WriteRecord? Find(ClusterObservation seen)
    {
        if (seen.CredentialsSecret is not null)
        {
            return null;
        }

        var noted = seen.Objects.Claims.Where(claim => !VolumeClaims.WillBeDeleted(claim, seen.Cluster))
            .Select(Annotation.Read)
            .OfType<WriteRecord>()
            .MaxBy(record => (record.HidesKeys, record.IsHandedOver, record.Stage));
        return seen.SuccessorToken is { } token && token != noted?.OwnToken
            ? (noted ?? new WriteRecord()) with { IsHandedOver = true, OwnToken = token }
            : noted;
    }

    /// <summary>
    /// A later cluster inherits no proof of unchanged keys. Nor does it keep a former source closed, which the user
    /// may have gone back to.
    /// </summary>
    public static NoteChange NoteFor(WriteRecord record) => Annotation.To(
        record.Stage == FollowStage.Following ? record with { IsUnchanged = false, Restore = null, Done = null }
        : record is { OwnToken: null, Half: null } ? null
        : new WriteRecord
        {
            OwnToken = record.OwnToken,
            IsHandedOver = record.IsHandedOver,
            HasVectorSets = record.HasVectorSets,
            Half = record.Half is { } half ? half with { HasBegun = true } : null,
        });

    /// <summary>The token of a successor, unless the successor and so its keys are known to be gone.</summary>
    public static int? FindSuccessorToken(ClusterCaches caches, NamespacedName key) =>
        HandoverMark.Annotation.Read(HandoverMark.FindMap(caches.Read(key), key)) is { } mark
        && (mark.Successor is null || MayHaveKeys(caches, key with { Name = mark.Successor }, key))
            ? mark.Token
            : FindNeighbourToken(caches, key);

    /// <summary>The neighbour that takes over from this cluster. No other namespace has a say in the fence.</summary>
    public static string? FindSuccessor(ClusterCaches caches, NamespacedName key, WriteRecord? own) => (
        from other in own is { IsHandedOver: true } ? caches.Clusters.List() : []
        where other.Spec.Follow is not null && other.Metadata.NamespaceProperty == key.Namespace
        let record = RecordOf(caches, other)
        where record?.Stage == FollowStage.Following
            ? other.Spec.Follow!.Promote is not null && Names(other.Spec.Follow, key)
            : TokenOf(record) == own!.OwnToken
        select other.Metadata.Name).FirstOrDefault();

    /// <summary>A successor that was made again may have its keys from volumes or from a backup.</summary>
    static bool MayHaveKeys(ClusterCaches caches, NamespacedName successor, NamespacedName former) =>
        caches.Clusters.Get(successor) is { } cluster
            ? !IsStandbyOf(former, cluster, RecordOf(caches, cluster))
            : caches.Claims.OwnedBy(successor).Any(claim => claim.Metadata.DeletionTimestamp is null);

    static bool IsStandbyOf(NamespacedName source, RedisCluster cluster, WriteRecord? record) =>
        Names(cluster.Spec.Follow, source) && cluster.Spec.Follow!.Promote is null
        && record is null or { Stage: FollowStage.Following };

    /// <summary>An address may have led to a plain server, so it counts only where force has left no mark.</summary>
    static int? FindNeighbourToken(ClusterCaches caches, NamespacedName key) => (
        from other in caches.Clusters.List()
        where Names(other.Spec.Follow, key) && other.Metadata.NamespaceProperty == key.Namespace
        let record = RecordOf(caches, other)
        where record is { Stage: >= FollowStage.Cleaning, IsHandedOver: false } && Names(record.Follow, key)
            && (record.WasForced || record.Follow!.Cluster is not null)

        // A source that was left open may serve other applications.
        where record.SourceToken is not null || record.Follow is { Keys: null or [], ChosenDatabase: null or 0 }
        select TokenOf(record)).Max();

    /// <summary>Whether a neighbour's source is this cluster, by its name or by the name of its Service.</summary>
    static bool Names(RedisClusterFollow? follow, NamespacedName key) =>
        (FollowAddress.Parse(follow?.Address)?.Host.Split('.')) switch
        {
            null => follow?.Cluster == key.Name,
            [var service] => service == key.Name,
            [var service, var space, .. ([] or ["svc", ..])] => service == key.Name && space == key.Namespace,
            _ => false,
        };

    /// <summary>A forced switchover has made no token.</summary>
    static int? TokenOf(WriteRecord? successor) =>
        successor?.SourceToken ?? (int?)successor?.FollowsSince?.ToUnixTimeSeconds();

    static WriteRecord? RecordOf(ClusterCaches caches, RedisCluster cluster) =>
        WriteRecord.Read(ClusterObservation.FindCredentials(cluster, caches.Read(NamespacedName.Of(cluster))));
}
