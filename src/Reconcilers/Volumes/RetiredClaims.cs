using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>Cleans up the PVCs of pods that were permanently removed.</summary>
static class RetiredClaims
{
    /// <summary>Returns the steps that delete a shard's PVCs from this ordinal on, if the spec asks for that.</summary>
    public static IReadOnlyList<IStep> Delete(ClusterView view, int shard, int firstOrdinal)
    {
        var (cluster, prefix) = (view.Observation.Key, ClusterNames.ClaimPrefix(view.Observation.Key.Name, shard));
        var kept = Enumerable.Range(0, firstOrdinal)
            .Select(ordinal => ClusterNames.Claim(cluster.Name, shard, ordinal))
            .ToList();
        return
        [
            .. from claim in view.Observation.Objects.Claims
               let name = claim.Metadata.Name!
               where ClusterMetadata.ShardOf(claim.Metadata) == shard
                   && name.StartsWith(prefix, StringComparison.Ordinal)
                   && !kept.Contains(name)
                   && claim.Metadata.DeletionTimestamp is null
                   && ClaimDeletion.Decide(view, claim, pod: null, DeletionCause.Scaling) == DeletionVerdict.Allowed
               orderby name
               select new DeleteObject<V1PersistentVolumeClaim>(cluster.Namespace, name, claim.Metadata.Uid!),
        ];
    }
}
