using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>Deletes PVCs left by a reverted addition of volumes, then the storage change's annotations.</summary>
public static class FinishVolumeChange
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from shard in RolloutState.Of(view).Shards
           let listed = ShardAnnotations.OutdatedClaims.Read(shard.Set)
           where (listed is not null || VolumeSettings.Former.IsOn(shard.Set)) && !shard.NeedsUpdate
           from step in Plan(view, shard, listed ?? [])
           select step,
    ]);

    static IEnumerable<IStep> Plan(ClusterView view, ShardRollout shard, IReadOnlyList<string> listed)
    {
        var left = view.Observation.Objects.Claims.Where(claim => listed.Contains(claim.Metadata.Uid)
            && ClaimDeletion.Decide(view, claim, pod: null, DeletionCause.Storage) == DeletionVerdict.Allowed).ToList();
        if (left.Count == 0)
        {
            var purpose = $"record that shard {shard.Shard} has no more volumes to replace";
            AnnotationChange[] removals = [ShardAnnotations.OutdatedClaims.Removal, VolumeSettings.Former.Removal];
            return [new ChangeStatefulSet(ObjectReference.Of(shard.Set), removals, purpose)];
        }

        var isInMemory = view.Spec.Storage is null && view.Observation.PodsOf(shard.Shard).All(pod => pod.LacksVolume);
        return from claim in left
               where isInMemory && claim.Metadata.DeletionTimestamp is null
               select new DeleteObject<V1PersistentVolumeClaim>(
                   view.Observation.Key.Namespace, claim.Metadata.Name!, claim.Metadata.Uid!);
    }
}
