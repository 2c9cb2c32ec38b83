using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Decides whether a server's pod may be replaced. Rules only choose the pod, and no other code creates a
/// <see cref="ReplacePod"/> step. docs/reference-changes.md has the table of classes and conditions.
/// </summary>
public static class ReplacementGate
{
    const string Updating = "Updating";

    /// <summary>The requeue delay in case a watch event is lost. StatefulSets normally react in milliseconds.</summary>
    static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(2);

    /// <summary>Returns null if the condition is met, or else the step, wait or refusal that comes first.</summary>
    delegate RuleResult? Check(ClusterView view, ReplacementRequest request);

    /// <summary>Returns the replacement, a step before it (such as a handover), a wait or a refusal.</summary>
    public static RuleResult Decide(ClusterView view, ReplacementRequest request)
    {
        var result = ChecksOf(request.Class).Select(check => check(view, request)).OfType<RuleResult>().FirstOrDefault()
            ?? RuleResult.Of([BuildStep(view, request)]);
        return request.Class switch
        {
            ReplacementClass.Needed => result,
            ReplacementClass.Optional => RuleResult.Of(result.Steps),

            // A repair that has to wait must not block the changes that may let it proceed.
            _ => result with { Waits = [.. result.Waits.Select(wait => wait with { IsLocal = true })] },
        };
    }

    /// <summary>A broken pod does not wait for other pods or their files, as they may be waiting for it.</summary>
    static Check[] ChecksOf(ReplacementClass kind) => kind switch
    {
        ReplacementClass.Lost => [LastCopy.Check],
        ReplacementClass.Broken => [CheckPause, CheckTemplate, CheckFork, LastCopy.Check],
        ReplacementClass.Needed => [CheckPause, CheckTemplate, CheckShard, CheckAofs, CheckFork, LastCopy.Check],
        _ => [CheckPause, CheckTemplate, CheckCluster, CheckShard, CheckAofs, CheckFork, LastCopy.Check],
    };

    /// <summary>Whether pod replacements are paused. A cluster that was never formed has no update to pause.</summary>
    public static bool IsPaused(ClusterView view) => view.Spec.Update.Paused && view.Observation.WasFormed;

    /// <summary>
    /// Whether the shard must not get the desired pod template. A memory limit that is too low for existing keys still
    /// suits a shard that never had any. Once that shard starts, it takes over slots, which relieves the others.
    /// </summary>
    public static bool IsTemplateRefused(ClusterView view, ShardRollout shard) =>
        RefuseTemplate.Refuse(view) is not null
        || (RefuseLessMemory.RefusePods(view) is not null
            && !(shard.NeverHadSlots && shard.Pods.All(pod => pod.NeverStarted)));

    /// <summary>Returns a wait if a volume of the shard is full, or may have a damaged AOF; else null.</summary>
    public static RuleResult? WaitForDiskSpace(ClusterView view, ShardRollout shard) => (
        from member in view.MembersOf(shard.Shard)
        let isFull = view.HasVolume(member.Pod) && member.Server.Volume == VolumeLevel.Full
        where (isFull || AofRepair.IsDue(view, member)) && !GetsNewVolume(shard, member)
        orderby isFull descending
        let why = $"no pod of shard {shard.Shard} is replaced: " + (member.Server.Volume == VolumeLevel.Full
            ? $"the volume of {member} is at least 95 % full or cannot be written to; raise spec.storage.size"
            : $"the volume of {member} was full, and its append-only file has not been rewritten yet")
        select RuleResult.Of(new Wait("VolumeFull", why, view.GossipInterval) { IsLocal = true })).FirstOrDefault();

    public static bool IsOnLostNode(ClusterView view, PodObservation pod) =>
        pod.NodeName.Length > 0 && view.Observation.FindNode(pod.NodeName) is not { IsReady: true };

    static RuleResult? CheckPause(ClusterView view, ReplacementRequest request) => IsPaused(view)
        ? RuleResult.Refuse(
            "UpdatePaused", $"{request.Pod.Name} is replaced ({request.Reason}) when spec.update.paused is false")
        : null;

    /// <summary>Checks the template of the next pod. A pod may always come back with the one that it has.</summary>
    static RuleResult? CheckTemplate(ClusterView view, ReplacementRequest request)
    {
        var (shard, pod) = (request.Shard, request.Pod);
        if (!shard.IsTemplateObserved)
        {
            var why = $"the StatefulSet controller has not seen the pod template of shard {shard.Shard} yet";
            return RuleResult.Of(new Wait(Updating, why, RequeueDelay));
        }

        var getsDesiredTemplate = shard.LiveStamp == shard.Stamp
            && PodTemplates.StampOf(pod.Pod.Metadata) != shard.Stamp;
        return getsDesiredTemplate && IsTemplateRefused(view, shard)
            ? Await(view, $"{pod.Name} is not replaced ({request.Reason}), as it would get the refused pod template")
            : null;
    }

    static RuleResult? CheckCluster(ClusterView view, ReplacementRequest request) =>
        !request.Shard.NeedsUpdate && view.GetOrCompute(nameof(CheckCluster), view =>
            view is { IsFormed: true, Unreachable.Count: 0 }
            && view.Members.Count >= view.Spec.Shards * view.Spec.ServersPerShard
            && view.Members.All(member => ServerHealth.IsFullyReady(view, member)))
            ? null
            : RuleResult.Nothing;

    /// <summary>
    /// Checks that the shard's other servers serve and have all data. A replica that does not serve is no copy, and
    /// needs only its master: two such replicas would otherwise wait for each other.
    /// </summary>
    static RuleResult? CheckShard(ClusterView view, ReplacementRequest request)
    {
        if (view.LeaderOf(request.Shard.Shard) is not { } master)
        {
            return Await(view, $"shard {request.Shard.Shard} has no master");
        }

        var members = view.MembersOf(master.Shard).ToList();
        var isCopy =
            members.Exists(one => one.Pod == request.Pod && (one == master || ServerHealth.IsServing(view, one)));
        if (isCopy && request.Shard.Pods.FirstOrDefault(pod => pod.Server is null) is { } silent)
        {
            return Await(view, $"{silent.Name} does not answer");
        }

        return (
            from other in members
            where other.Pod != request.Pod && (isCopy || other == master)
            let lag = other == master ? 0 : master.Server.Info.MasterOffset - other.Server.Info.ReplicaOffset
            let why = !ServerHealth.IsServing(view, other) ? $"{other} does not serve"
                : lag > HandoverLimits.MaxPlannedLag ? $"{other} is {lag} bytes behind {master}"
                : null
            where why is not null
            select Await(view, why)).FirstOrDefault();
    }

    /// <summary>
    /// Checks that the shard's servers could restart from their files. After a crash, another replica has only what is
    /// on disk, and may be the last copy. One of an old template is exempt, as it may need the new one to finish its
    /// file, such as for more memory.
    /// </summary>
    static RuleResult? CheckAofs(ClusterView view, ReplacementRequest request) =>
        WaitForDiskSpace(view, request.Shard) ?? (
            from other in view.MembersOf(request.Shard.Shard)
            where other.Pod != request.Pod && request.Shard.IsCurrent(other.Pod)
            where other.Server is { IsMaster: false, Info: { IsAofEnabled: true, IsAofBehind: true } }
            select Await(view, $"{other} has not written all of its data to its volume yet")).FirstOrDefault();

    /// <summary>Keeps an in-sync replica if its master lacks the memory to fork for a full sync (law 22).</summary>
    static RuleResult? CheckFork(ClusterView view, ReplacementRequest request)
    {
        var (shard, pod) = (request.Shard, request.Pod);
        if (pod.Server is not { IsInSync: true }
            || view.LeaderOf(shard.Shard) is not { } master
            || master.Pod == pod
            || ForkHeadroom.DescribeShortage(master) is not { } lack)
        {
            return null;
        }

        return shard.IsTemplateCurrent && RaiseMasterMemory.Find(master, shard.SharedTemplate) is { } growth
            ? RuleResult.Of([growth])
            : RuleResult.Refuse("NoMemoryForFork", $"{pod.Name} is not replaced ({request.Reason}), as {lack}");
    }

    /// <summary>
    /// Whether a member's full volume is about to be replaced, and so need not block replacements. False for a master
    /// if a replica with free space would lose its volume first, as that may hold the shard's only intact AOF.
    /// </summary>
    static bool GetsNewVolume(ShardRollout shard, Member full) => shard.VolumeReplacementOf(full.Pod) is not null
        && !(full.Server.IsMaster
            && shard.VolumeReplacements.Any(other =>
                other.Pod.Server is { IsMaster: false, Volume: VolumeLevel.Normal }));

    static ReplacePod BuildStep(ClusterView view, ReplacementRequest request)
    {
        var (set, pod, volume) = (request.Shard.Set, request.Pod, request.Volume);
        var member = view.MembersOf(pod.Shard).FirstOrDefault(member => member.Pod == pod);
        var version = member is null ? pod.Pod.Metadata.ResourceVersion : null;
        return new(view.Observation.Key.Namespace, pod.Name, pod.Uid, version, member?.MemberRef, request.Reason)
        {
            Successor = new(ObjectReference.Of(set), pod.Name) { HasNewClaim = volume?.Claim is not null },
            Claim = volume?.Claim?.Metadata,
            SurvivingCopy = volume is null ? null : SurvivingCopy.Find(view, pod),
            VolumeToRetain = volume is null ? null : UnwritableVolumes.FindVolumeToRetain(view, volume),
            IsForced = volume is not null && IsOnLostNode(view, pod),

            // Delete the pod instead of evicting it while a scale-down has left surplus pods, as the
            // PodDisruptionBudget counts those too. A shard without replicas has no budget.
            DisruptionBudget = member is not null
                && pod.IsReady
                && view.Spec.ReplicasPerShard > 0
                && set.Spec?.Replicas <= view.Spec.ServersPerShard
                    ? set.Metadata.Name
                    : null,
        };
    }

    internal static RuleResult Await(ClusterView view, string message) =>
        RuleResult.Of(new Wait(Updating, message, view.GossipInterval));
}
