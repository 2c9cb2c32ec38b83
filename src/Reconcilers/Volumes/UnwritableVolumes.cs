using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Handles volumes that the servers' user may not write to, as when a StorageClass ignores <c>fsGroup</c>. Their pods
/// have started, but no server has, so such a volume can be replaced although no other pod has a copy.
/// </summary>
public static class UnwritableVolumes
{
    /// <summary>Reports such a volume in a new cluster. In a formed one, <see cref="ReplaceStuckPods"/> does.</summary>
    public static RuleResult Plan(ClusterView view) => view.Observation.WasFormed ? RuleResult.Nothing : RuleResult.Of(
    [
        .. (from shard in RolloutState.Of(view).Shards
            from pod in shard.Pods
            where pod is { Server: null, IsTerminating: false, HasExited: true } && StablePhrases.CannotWrite(pod)
            where !IsBeingRecreated(view, shard.Set)
            let claim = view.Observation.ClaimOf(pod.Name)
            let isUnused = claim is not null && IsUnused(view, claim, pod)
            where shard.IsCurrent(pod) && !(isUnused && shard.VolumeReplacementOf(pod) is not null)
            select Refuse(pod, isUnused)).Take(1),
    ]);

    /// <summary>
    /// Whether no server of this cluster has stored a key on the pod's volume: the shard never had slots, and its last
    /// start failed because it may not write there. The PVC must be one that this shard's StatefulSet has created, as
    /// nothing records whether an earlier StatefulSet had slots.
    /// </summary>
    public static bool IsUnused(ClusterView view, V1PersistentVolumeClaim claim, PodObservation pod) =>
        pod is { Server: null, HasExited: true }
        && StablePhrases.CannotWrite(pod)
        && !ReplacementGate.IsOnLostNode(view, pod)
        && RolloutState.Of(view).Find(pod.Shard) is { NeverHadSlots: true, Set: var set }
        && view.MasterOf(pod.Shard) is null
        && !IsBeingRecreated(view, set)
        && claim.Metadata.CreationTimestamp >= view.Observation.Cluster.Metadata.CreationTimestamp
        && (claim.Metadata.CreationTimestamp >= set.Metadata.CreationTimestamp
            || ShardAnnotations.OutdatedClaims.Read(set)?.Contains(claim.Metadata.Uid) == true);

    /// <summary>
    /// Returns the PersistentVolume that must outlive an unused PVC, or null. One that was not provisioned for this PVC
    /// may hold the keys of an earlier cluster, which no server could read.
    /// </summary>
    public static string? FindVolumeToRetain(ClusterView view, VolumeReplacement replacement) =>
        replacement is { Cause: DeletionCause.Storage, Claim: { Spec.VolumeName: { Length: > 0 } volume } claim }
        && !volume.EndsWith(claim.Metadata.Uid!, StringComparison.Ordinal)
        && !ClaimDeletion.Consent.Read(claim)
        && IsUnused(view, claim, replacement.Pod)
            ? volume
            : null;

    /// <summary>Whether the StatefulSet may still lack its annotations, so that its history is unknown.</summary>
    static bool IsBeingRecreated(ClusterView view, V1StatefulSet set) =>
        SavedStatefulSet.All(view.Observation).Any(saved => saved.Set.Metadata.Name == set.Metadata.Name);

    static Refusal Refuse(PodObservation pod, bool isUnused) => new(
        "VolumeNotWritable",
        $"the server of {pod.Name} may not write to its volume, which is read-only or ignores fsGroup. "
        + (isUnused
            ? "Choose another class in spec.storage.storageClassName, or set a user"
            : "The volume may hold keys, so it is not replaced. Make it writable, or set a user")
        + " that may write in spec.podTemplate.spec.securityContext");
}
