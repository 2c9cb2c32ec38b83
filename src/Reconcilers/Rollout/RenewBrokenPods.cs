using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Gives new volumes to pods that do not work, whatever else is wrong with the cluster: after the loss of a disk, on
/// request, or when a bad class or size is corrected. <see cref="ReplaceOutdatedPods"/> does it for pods that work.
/// </summary>
public static class RenewBrokenPods
{
    public static RuleResult Plan(ClusterView view) =>
        RuleResult.Join(RollState.Of(view).Shards.Concat(RollState.Of(view).Leaving)
            .Where(shard => shard.IsDue)
            .Select(shard => Plan(view, shard)));

    public static Wait WaitForCopy(ClusterView view, Renewal renewal) => new(
        "AwaitingWholeCopy",
        $"{renewal.Pod.Name} may have the last copy of some keys. It is replaced ({renewal.Reason}) when another pod "
        + $"leads shard {renewal.Pod.Shard}, all slots are served, and none of its slots is being moved. "
        + "If every disk of a shard is gone for good, see AwaitingWholeCopy in docs/conditions.md",
        view.GossipInterval)
    {
        IsLocal = true,
    };

    static RuleResult Plan(ClusterView view, ShardRoll shard)
    {
        var broken = shard.Renewals.Where(renewal => IsBroken(view, renewal)).ToList();
        if (broken.Find(renewal => renewal.Cause != RenewalCause.Storage) is { } urgent)
        {
            return Renew(view, shard, urgent);
        }

        var failed = broken.Find(renewal => MayBeFailedTrial(view, shard, renewal));
        var isClaimRefused = shard is { LacksPods: true, SetChange: not null } && ShardNotes.PodRefused.IsOn(shard.Set);
        if ((failed is null && !isClaimRefused)
            || (view.Spec.Update.Paused && view.Observation.WasFormed)
            || RefuseImage.Refuse(view) is not null
            || RefuseLessMemory.RefusePods(view) is not null
            || RefuseVolumes.Refuse(view) is not null)
        {
            return RuleResult.Nothing;
        }

        return shard.SetChange is not null ? ReplaceStatefulSet.Plan(view, shard)
            : shard.IsTemplateObserved ? Renew(view, shard, failed!)
            : RuleResult.Nothing;
    }

    /// <summary>Whether the pod is no copy of its shard, and is not on its way out together with its claim.</summary>
    static bool IsBroken(ClusterView view, Renewal renewal) => renewal.Pod switch
    {
        { IsBeingRestored: true } or { Server: { IsMaster: true } and not { Slots.IsEmpty: true, HoldsKeys: false } } =>
            false,
        { IsTerminating: true, Pod.Metadata.DeletionGracePeriodSeconds: var grace } =>
            renewal.Claim is { Metadata.DeletionTimestamp: null }
            || (grace > 0 && RollSteps.IsOnLostHost(view, renewal.Pod)),
        var pod => !pod.IsReady && (pod.Server is not { IsInSync: true } || RollSteps.IsOnLostHost(view, pod)),
    };

    /// <summary>
    /// A pod that is only away for a moment keeps its volume until its turn. So a bad class costs no second replica.
    /// </summary>
    static bool MayBeFailedTrial(ClusterView view, ShardRoll shard, Renewal renewal) =>
        IsBlank(renewal)
        || (VolumeChange.HasBegun(view, shard.Shard)
            && view.LeaderOf(shard.Shard) is { } master
            && !LacksSoundFile(master.Server)
            && !shard.LacksPods
            && shard.Pods.All(pod => pod.IsReady || shard.RenewalOf(pod) is { Cause: RenewalCause.Storage }));

    /// <summary>Whether the claim has no volume, or came with a pod that has never started.</summary>
    static bool IsBlank(Renewal renewal) => VolumeChange.IsUnused(renewal.Claim!) || (renewal.Pod.NeverStarted
        && renewal.Pod.Pod.Metadata.CreationTimestamp <= renewal.Claim!.Metadata.CreationTimestamp?.AddSeconds(1));

    static bool LacksSoundFile(ServerObservation master) => master
        is { Volume: VolumeLevel.Full }
        or { Info: { IsAofEnabled: true } and ({ IsAofBehind: true } or { IsAofWriteOk: false }) };

    static RuleResult Renew(ClusterView view, ShardRoll shard, Renewal renewal)
    {
        var pod = renewal.Pod;
        if (RollSteps.Renew(view, shard, pod, renewal.Claim) is not { } step)
        {
            return RuleResult.Of(WaitForCopy(view, renewal));
        }

        var isOwnChoice = renewal.Cause is RenewalCause.Loss or RenewalCause.Storage && !IsBlank(renewal);
        return isOwnChoice && MayHoldLostKeys(view, renewal)
            ? RuleResult.Refuse(
                "VolumeKept",
                $"{renewal.Reason}. The volume of {pod.Name} is kept, as it may hold keys that its shard lacks. "
                + $"To give it up, run: {PodNotes.ReplaceCommand(pod.Pod)}")
            : RuleResult.Of([step with { Reason = renewal.Reason }]);
    }

    /// <summary>The note has only the slots of the last loss, so any loss in the volume's time counts.</summary>
    static bool MayHoldLostKeys(ClusterView view, Renewal renewal) =>
        LossNote.Of(view.Observation.CredentialsSecret)?.At > renewal.Claim!.Metadata.CreationTimestamp;
}
