using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Detects changes of <c>spec.storage</c> that need new volumes: adding volumes, another class, or a smaller size. Only
/// a change of the spec counts, so retained, restored and hand-made volumes stay, whatever their class and size.
/// </summary>
public static class VolumeChange
{
    /// <summary>Whether the claim template differs from the spec in a way that volume expansion cannot fix.</summary>
    public static bool NeedsNewSet(ClusterView view, V1StatefulSet set) => InvalidSpec.Of(view).Count == 0
        && (VolumeClaims.TemplateOf(set), view.Spec.Storage) switch
        {
            (null, null) => false,
            ({ } template, { } storage) => template.Spec?.StorageClassName != storage.StorageClassName
                || VolumeClaims.RequestOf(template) > storage.Size,
            _ => true,
        };

    /// <summary>
    /// Whether the shard is midway through a storage change: its StatefulSet has the new claim template, but some pod
    /// still has its old volume or none.
    /// </summary>
    public static bool HasBegun(ClusterView view, int shard) =>
        view.StatefulSet(shard) is var set
        && VolumeClaims.TemplateOf(set) is not null
        && view.Observation.PodsOf(shard).Any(pod => pod.LacksVolume
            || ShardAnnotations.OutdatedClaims.Read(set)
                ?.Contains(view.Observation.ClaimOf(pod.Name)?.Metadata.Uid) == true);

    /// <summary>Returns the shard's PVCs that are to be replaced, including those that no pod uses now.</summary>
    public static IEnumerable<V1PersistentVolumeClaim> FindOutdated(ClusterView view, int shard) =>
        from claim in view.Observation.Objects.Claims
        where ClusterMetadata.ShardOf(claim.Metadata) == shard && IsOutdated(view, shard, claim)
        select claim;

    public static bool IsOutdated(ClusterView view, int shard, V1PersistentVolumeClaim claim)
    {
        if (view.StatefulSet(shard) is not { } set || InvalidSpec.Of(view).Count > 0)
        {
            return false;
        }

        var template = VolumeClaims.TemplateOf(set);
        var isListed = ShardAnnotations.OutdatedClaims.Read(set)?.Contains(claim.Metadata.Uid) == true;
        if (view.Spec.Storage is not { } storage)
        {
            return isListed || template is not null;
        }

        // If the spec names no class, any class counts as right except the one in the claim template, because the
        // operator does not know the default StorageClass.
        var (named, size) = (template?.Spec?.StorageClassName, VolumeClaims.RequestOf(claim));
        var hasWrongClass = storage.StorageClassName is { } wanted
            ? claim.Spec?.StorageClassName != wanted && (isListed || named != wanted)
            : named is not null && claim.Spec?.StorageClassName == named;
        var isTooLarge = size > (storage.MaxSize ?? storage.Size)
            && (isListed || VolumeClaims.RequestOf(template) > storage.Size);

        // A PVC that is too small is normally expanded. If it is blank, or the shard is getting new volumes anyway,
        // replace it instead, as its class may not allow expansion.
        var isTooSmall = size < storage.Size
            && (ClaimDeletion.IsBlank(view, claim, pod: null) || HasBegun(view, shard));
        var isListedForThisSpec = isListed
            && !NeedsNewSet(view, set)
            && VolumeClaims.RequestOf(template) == storage.Size;
        return isListedForThisSpec || hasWrongClass || isTooLarge || isTooSmall;
    }

    /// <summary>Describes how a StatefulSet's claim template differs from <c>spec.storage</c>.</summary>
    public static string Describe(V1StatefulSet set, RedisClusterStorage? storage) =>
        (VolumeClaims.TemplateOf(set), storage) switch
        {
            (_, null) => "storage taken back",
            (null, _) => "storage added",
            ({ Spec.StorageClassName: var named }, _) when named != storage.StorageClassName =>
                $"storage class {named ?? "default"} -> {storage.StorageClassName ?? "default"}",
            _ when VolumeClaims.SizeOf(set) != storage.Size =>
                $"volumes of {storage.Size} instead of {VolumeClaims.SizeOf(set)}",
            _ => "labels and annotations of PVCs",
        };
}
