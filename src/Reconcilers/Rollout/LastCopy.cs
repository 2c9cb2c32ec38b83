using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// The condition of <see cref="ReplacementGate"/> that every class must meet: no key is lost with the pod, and a master
/// hands over first (laws 1 and 2).
/// </summary>
static class LastCopy
{
    /// <summary>Returns null if the pod can go, or else a handover, a wait or a refusal.</summary>
    public static RuleResult? Check(ClusterView view, ReplacementRequest request)
    {
        var member = view.MembersOf(request.Pod.Shard).FirstOrDefault(member => member.Pod == request.Pod);
        var isMaster = member is not null && HasToHandOver(view, member);
        if (isMaster && CheckMaster(view, request, member!) is { } first)
        {
            return first;
        }

        if (request.Volume is { } volume)
        {
            var verdict = volume.Decide(view);
            return verdict == DeletionVerdict.Allowed ? null
                : ClaimDeletion.RequestConsent(verdict, volume) is { } refusal ? RuleResult.Of([refusal])
                : WaitForCopy(view, request);
        }

        var mayBeLast = member is null
            ? MayBeInSilentPod(view, request.Shard, request.Pod)
            : !isMaster && MayBeInReplica(view, request, member);
        return mayBeLast ? WaitForCopy(view, request) : null;
    }

    /// <summary>Whether deleting a pod whose server does not answer could lose keys, if its volume stays.</summary>
    public static bool MayBeInSilentPod(ClusterView view, ShardRollout shard, PodObservation pod)
    {
        if (IsOfAnotherCluster(view, pod.Pod.Spec))
        {
            return MayBeInCopiedPod(view, pod);
        }

        var hasNoKeysOfItsOwn = !view.Observation.WasFormed
            || pod.NeverStarted
            || shard.NeverHadSlots
            || view.MasterOf(shard.Shard) is not null
            || (view.IsFormed && !view.Masters.Any(master => master.Server.IsMovingSlots));
        var mayHaveKeysInMemory = pod.IsRunning && !HangsSinceRestart(pod);
        return !hasNoKeysOfItsOwn
            && (mayHaveKeysInMemory
                || (!view.HasVolume(pod) && (!HasNoKeysInMemory(shard) || MayHaveFiles(view, shard, pod))));
    }

    /// <summary>Whether a pod or template was created in another namespace, or for another cluster UID.</summary>
    public static bool IsOfAnotherCluster(ClusterView view, V1PodSpec? pod) =>
        PodOrigin.Of(pod, view.Observation.Key) is { } origin
        && origin != new PodOrigin(view.Observation.ServersUid, IsFromHere: true);

    /// <summary>
    /// Whether a pod of another cluster may have keys that are only in its memory. A pod copied from another namespace
    /// has no slots, and so no keys.
    /// </summary>
    public static bool MayBeInCopiedPod(ClusterView view, PodObservation pod) =>
        pod.IsRunning
        && !(view.HasVolume(pod) && RedisConfig.IsAppendOnly(view.Spec))
        && PodOrigin.Of(pod.Pod.Spec, view.Observation.Key)!.IsFromHere;

    /// <summary>
    /// Whether a restarted server accepts connections but does not reply. It has passed no probe since the restart, so
    /// it has taken no write.
    /// </summary>
    public static bool HangsSinceRestart(PodObservation pod) =>
        pod is { Server: null, IsRunning: true, Restarts: > 0, Container.Started: false, IsUnresponsive: true };

    /// <summary>False for a master without slots and keys, for which Redis elects no successor.</summary>
    public static bool HasToHandOver(ClusterView view, Member member) =>
        member.Server is { IsMaster: true, Slots.IsEmpty: false }
        || (member.Server.HoldsKeys && view.LeaderOf(member.Shard) == member);

    static RuleResult? CheckMaster(ClusterView view, ReplacementRequest request, Member master)
    {
        if (request.Successors is not null || view.ReplicasOf(master.Id).Any())
        {
            return RolloutSteps.HandOver(view, request.Shard, master, request.Successors ?? view.ReplicasOf(master.Id));
        }

        if (view.HasVolume(master.Pod) && master.Server.Info is { IsAofEnabled: true, IsAofWriteOk: true } info)
        {
            return info.IsAofBehind
                ? ReplacementGate.Await(view, $"{master} has not written all of its data to its volume yet")
                : null;
        }

        return RuleResult.Refuse(
            "WouldLoseKeys",
            $"replacing {master} ({request.Reason}) would lose its keys: "
            + "it has no replica and no append-only file on a volume. "
            + "Set spec.replicasPerShard to 1, which can be undone afterwards, or revert the change if it was yours");
    }

    /// <summary>
    /// Whether the master is missing, is leaving, or lacks the replica's keys. A broken replica may never learn that
    /// its keys were deleted, so it waits only for a master that has just restarted empty.
    /// </summary>
    static bool MayBeInReplica(ClusterView view, ReplacementRequest request, Member replica) =>
        view.LeaderOf(replica.Shard) is not { } master
        || (master.Pod.IsTerminating && replica.Server.IsInSync)
        || (replica.Server.HoldsKeys && !master.Server.HoldsKeys
            && (request.Class != ReplacementClass.Broken || LostMaster.IsEmptied(view, master)));

    static bool HasNoKeysInMemory(ShardRollout shard) => shard.Pods.All(pod =>
        pod.HasExited || pod.NeverStarted || HangsSinceRestart(pod) || pod.Server is { HoldsKeys: false });

    /// <summary>Whether a pod without a volume may have an AOF or RDB file, which its deletion would destroy.</summary>
    static bool MayHaveFiles(ClusterView view, ShardRollout shard, PodObservation pod) =>
        MemberAnnotation.ReadAll(shard.Set).Any(annotation => annotation.PodUid == pod.Uid)
        && ConfigState.Of(view) is var config
        && (config.StartupValue("appendonly") != "no" || config.StartupValue("save") != "");

    static RuleResult WaitForCopy(ClusterView view, ReplacementRequest request) => RuleResult.Of(new Wait(
        "AwaitingWholeCopy",
        $"{request.Pod.Name} may have the last copy of some keys. It is replaced ({request.Reason}) when another pod "
        + $"leads shard {request.Pod.Shard}, all slots are served, and none of its slots is being moved. "
        + "If every disk of a shard is gone for good, see AwaitingWholeCopy in docs/conditions.md",
        view.GossipInterval)
    {
        IsLocal = true,
    });
}
