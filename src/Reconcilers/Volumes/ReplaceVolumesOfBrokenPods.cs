using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Replaces broken pods together with their volumes, even in an unhealthy cluster: after a disk is lost, on request, or
/// when a bad class or size is corrected. <see cref="ReplaceOutdatedPods"/> does the same for working pods.
/// </summary>
public static class ReplaceVolumesOfBrokenPods
{
    public static RuleResult Plan(ClusterView view) =>
        RuleResult.Join(RolloutState.Of(view).Shards.Concat(RolloutState.Of(view).SurplusShards)
            .Where(shard => shard.NeedsUpdate)
            .Select(shard => Plan(view, shard)));

    static RuleResult Plan(ClusterView view, ShardRollout shard)
    {
        var broken = shard.VolumeReplacements.Where(replacement => IsBroken(view, replacement)).ToList();
        if (broken.Find(replacement => replacement.Cause != DeletionCause.Storage) is { } urgent)
        {
            return Request(urgent, ReplacementClass.Lost);
        }

        var failed = broken.Find(replacement => MayBeFailedCanary(view, shard, replacement));
        var isClaimRefused = shard is { LacksPods: true, RecreateReason: not null }
            && ShardAnnotations.PodRefusedSince.IsOn(shard.Set);
        if ((failed is null && !isClaimRefused)
            || ReplacementGate.IsPaused(view)
            || ReplacementGate.IsTemplateRefused(view, shard)
            || RefuseVolumeChange.Refuse(view) is not null)
        {
            return RuleResult.Nothing;
        }

        return shard.RecreateReason is not null
            ? ReplaceStatefulSet.Plan(view, shard)
            : Request(failed!, ReplacementClass.Broken);

        RuleResult Request(VolumeReplacement volume, ReplacementClass kind) =>
            ReplacementGate.Decide(view, new(shard, volume.Pod, kind, volume.Reason) { Volume = volume });
    }

    /// <summary>Whether the pod is no usable copy of its shard, and is not already going away with its PVC.</summary>
    static bool IsBroken(ClusterView view, VolumeReplacement replacement)
    {
        var pod = replacement.Pod;
        var isMasterWithData = pod.Server is { IsMaster: true } and not { Slots.IsEmpty: true, HoldsKeys: false };
        if (pod.IsBeingRestored || isMasterWithData)
        {
            return false;
        }

        if (pod.IsTerminating)
        {
            var isClaimLeftBehind = replacement.Claim is { Metadata.DeletionTimestamp: null };
            var isDeletedGracefully = pod.Pod.Metadata.DeletionGracePeriodSeconds > 0;
            return isClaimLeftBehind || (isDeletedGracefully && ReplacementGate.IsOnLostNode(view, pod));
        }

        return !pod.IsReady && (pod.Server is not { IsInSync: true } || ReplacementGate.IsOnLostNode(view, pod));
    }

    /// <summary>
    /// Whether this broken pod may be the first one that tried a new storage class or size, and failed. A pod that is
    /// only briefly down keeps its volume until its turn, so that a bad StorageClass does not take down a second
    /// replica.
    /// </summary>
    static bool MayBeFailedCanary(ClusterView view, ShardRollout shard, VolumeReplacement replacement) =>
        ClaimDeletion.IsBlank(view, replacement.Claim!, replacement.Pod)
        || UnwritableVolumes.IsUnused(view, replacement.Claim!, replacement.Pod)
        || (VolumeChange.HasBegun(view, shard.Shard) && IsOtherwiseHealthy(view, shard));

    /// <summary>Whether the master's AOF is intact, and every pod is either ready or due for a new volume.</summary>
    static bool IsOtherwiseHealthy(ClusterView view, ShardRollout shard) =>
        view.LeaderOf(shard.Shard) is { } master
        && !LacksIntactAof(master.Server)
        && !shard.LacksPods
        && shard.Pods.All(pod => pod.IsReady || shard.VolumeReplacementOf(pod) is { Cause: DeletionCause.Storage });

    static bool LacksIntactAof(ServerObservation master) => master
        is { Volume: VolumeLevel.Full }
        or { Info: { IsAofEnabled: true } and ({ IsAofBehind: true } or { IsAofWriteOk: false }) };
}
