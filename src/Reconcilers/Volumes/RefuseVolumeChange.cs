using System.Numerics;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>Refuses a volume change that would lose keys, delete a user's volume, or leave too little space.</summary>
public static class RefuseVolumeChange
{
    /// <summary>
    /// During an AOF rewrite, a volume holds the old base, as much again in writes, and the new base.
    /// </summary>
    const int CopiesInRewrite = 3;

    public static RuleResult Plan(ClusterView view) =>
        Refuse(view) is { } refusal ? RuleResult.Of([refusal]) : RuleResult.Nothing;

    /// <summary>
    /// Returns why no update may replace pods: it would lose keys, delete a PVC that the user supplied, or leave
    /// too little disk space. Null if none of these applies.
    /// </summary>
    public static Refusal? Refuse(ClusterView view) => view.GetOrCompute(nameof(RefuseVolumeChange), view =>
        RolloutState.Of(view).Shards.Where(shard => shard.NeedsUpdate).ToList() is [_, ..] due
            ? RefuseWithoutReplica(view, due) ?? RefuseUserSupplied(view, due) ?? RefuseSize(view, due)
                ?? RefuseNearlyFull(view, due)
            : null);

    /// <summary>Refuses a storage change up front if it would have to delete a PVC that the user created.</summary>
    static Refusal? RefuseUserSupplied(ClusterView view, List<ShardRollout> due) => (
        from replacement in due.SelectMany(shard => shard.VolumeReplacements)
        where replacement.Cause == DeletionCause.Storage && replacement.Decide(view) == DeletionVerdict.UserSupplied
        select ClaimDeletion.RequestConsent(DeletionVerdict.UserSupplied, replacement)).FirstOrDefault();

    static Refusal? RefuseWithoutReplica(ClusterView view, List<ShardRollout> due) => (
        from shard in due
        where view.Spec.ReplicasPerShard == 0
        let master = view.MasterOf(shard.Shard)
        where master is not null
            && (shard.VolumeReplacementOf(master.Pod) is not null || AwaitsVolume(view, master.Pod))
        select new Refusal(
            "WouldLoseKeys",
            $"replacing {master} ({shard.Reason}) would lose its keys, as it has no replica that could keep them. "
            + "Set spec.replicasPerShard to 1, which can be undone afterwards")).FirstOrDefault();

    /// <summary>
    /// Refuses new volumes that are too small for an AOF rewrite. Only a size below that of every master's present
    /// volume is refused, so that reverting the spec always works.
    /// </summary>
    static Refusal? RefuseSize(ClusterView view, List<ShardRollout> due)
    {
        var size = view.Spec.Storage?.MaxSize ?? view.Spec.Storage?.Size;
        var shrinks = due.Exists(shard => shard.Pods.Any(pod => AwaitsVolume(view, pod))
            || shard.VolumeReplacements.Any(one =>
                one.Cause == DeletionCause.Storage && VolumeClaims.RequestOf(one.Claim) > size));
        var isInUse = view.Masters.Any(master => view.HasVolume(master.Pod)
            && VolumeClaims.RequestOf(view.Observation.ClaimOf(master.Pod.Name)) <= size);
        if (!shrinks || isInUse
            || view.Members.MaxBy(DiskSpaceFor) is not { } largest || DiskSpaceFor(largest) <= size?.Amount)
        {
            return null;
        }

        // Round the needed disk space up to a power of two, so that the status message does not change with traffic.
        var enough = BitOperations.RoundUpToPowerOf2((ulong)(DiskSpaceFor(largest) >> 20) + 1);
        return TooSmall(view, $"the largest shard needs up to {enough}Mi while its append-only file is rewritten");
    }

    static Refusal? RefuseNearlyFull(ClusterView view, List<ShardRollout> due) => (
        from shard in due
        where shard.RecreateReason is null && VolumeChange.HasBegun(view, shard.Shard)
        from member in view.MembersOf(shard.Shard)
        where view.Observation.ClaimOf(member.Pod.Name)?.Metadata.CreationTimestamp
            >= shard.Set.Metadata.CreationTimestamp
        where !shard.Outdated.Contains(member.Pod) && member.Server.Volume != VolumeLevel.Normal
        select TooSmall(view, $"the new volume of {member} is at least 80 % full")).FirstOrDefault();

    /// <summary>
    /// Estimates a server's disk space: at least its keys' size in memory, as the AOF base may be compressed or old.
    /// </summary>
    static long DiskSpaceFor(Member member) =>
        Math.Max(CopiesInRewrite * member.Server.Info.AofBaseSize, member.Server.Info.KeyMemory);

    static bool AwaitsVolume(ClusterView view, PodObservation pod) => view.Spec.Storage is not null && pod.LacksVolume;

    static Refusal TooSmall(ClusterView view, string why) => new(
        "VolumeTooSmall",
        $"spec.storage.size is {view.Spec.Storage?.Size}, but {why}. No further pod is replaced: "
        + "raise the size, or revert the change");
}
