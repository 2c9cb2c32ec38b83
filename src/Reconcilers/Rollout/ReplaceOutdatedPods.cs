using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// The rolling update: replaces pods that were not created from the desired template, without losing keys or disrupting
/// clients. It runs only in a healthy cluster; <see cref="ReplaceStuckPods"/> handles pods that do not run. Every
/// decision follows from the observed state, so a spec change in mid-update needs no special case.
/// </summary>
public static class ReplaceOutdatedPods
{
    const string Updating = "Updating";

    /// <summary>The requeue delay in case a watch event is lost.</summary>
    static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long the first pod of a template must run before another pod gets it, because a pod that crashes soon after
    /// its start is briefly ready too.
    /// </summary>
    static readonly TimeSpan CanaryPeriod = TimeSpan.FromSeconds(10);

    /// <summary>How long an updated pod must run after a crash. Kubelets back off 10 s, 20 s, 40 s and so on.</summary>
    static readonly TimeSpan CanaryPeriodAfterCrash = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view)
    {
        if (view.Spec.Update.Paused
            || !RolloutState.Of(view).Shards.Any(shard => shard.NeedsUpdate)
            || ResizePods.AreUnderWay(view)
            || RefuseTemplate.Refuse(view) is not null
            || RefuseUpdate.Refuse(view) is not null
            || RefuseLessMemory.RefusePods(view) is not null
            || RefuseVolumeChange.Refuse(view) is not null)
        {
            return RuleResult.Nothing;
        }

        var turns = RolloutState.Of(view).Shards
            .Select(shard => (
                Rollout: shard,
                WhyUnready: WhyUnready(view, shard),
                Full: ReplacementGate.WaitForDiskSpace(view, shard)))
            .Where(turn => turn.WhyUnready is not null
                || (turn.Rollout.NeedsUpdate && !MoveVersions.IsStuckSource(view, turn.Rollout.Shard)))
            .ToList();

        // Postpone shards with a full volume: a server writes to disk before it responds, so it may not restart there.
        // Such a shard blocks the others only once its update has begun.
        var postponed = turns
            .Where(turn => turn is { WhyUnready: null, Full: not null, Rollout.IsRolling: false })
            .ToList();

        // Choose the shards to update now. Unready shards come first, starting with those that only have to settle
        // after their last pod was replaced. A shard whose update has begun is finished before the next one begins.
        return RuleResult.Join(turns.Except(postponed)
            .OrderByDescending(turn => turn.WhyUnready is not null)
            .ThenBy(turn => turn.Rollout.NeedsUpdate)
            .ThenByDescending(turn => (turn.Rollout.IsRolling, HasBegun(view, turn.Rollout)))
            .ThenBy(turn => turn.Rollout.Shard)
            .Take(MaxShards(view))
            .Select(turn => turn switch
            {
                { Rollout.NeedsUpdate: false } => Wait(turn.WhyUnready!, view.GossipInterval),
                { Full: { } full } => full,
                _ => PlanShard(view, turn.Rollout),
            })
            .Concat(postponed.Select(turn => turn.Full!)));
    }

    /// <summary>
    /// Returns how many shards may be updated at once: one until a pod of the new template has worked for a while, then
    /// fewer than half, so that the other masters keep a majority. With one or two masters, one shard is allowed
    /// anyway. Volumes are always replaced one at a time, as the new volume may fail to be provisioned.
    /// </summary>
    static int MaxShards(ClusterView view) =>
        RolloutState.Of(view).Shards is var shards
        && shards.Any(shard => HasPassedCanary(view, shard.Stamp))
        && shards.All(shard => shard is { VolumeReplacements: [], RecreateReason: null })
            ? Math.Max(1, Math.Min(view.Spec.Update.MaxParallelShards, (view.Spec.Shards - 1) / 2))
            : 1;

    static bool HasBegun(ClusterView view, ShardRollout shard) =>
        shard.HasBegun || VolumeChange.HasBegun(view, shard.Shard);

    /// <summary>Whether a pod of the template with this hash has run healthy long enough to trust it.</summary>
    static bool HasPassedCanary(ClusterView view, string? stamp) =>
        RolloutState.Of(view).MembersWithStamp(stamp).Any(member =>
            view.Observation.At - member.Pod.StartedAt >= CanaryPeriod
            && ServerHealth.IsFullyReady(view, member));

    /// <summary>
    /// Returns why the shard is not ready; null if it is. With a bad template, a server may be in sync and still never
    /// become ready, and no other shard may get that template then.
    /// </summary>
    static string? WhyUnready(ClusterView view, ShardRollout shard) => view.MembersOf(shard.Shard)
        .Where(member => member.Ordinal < view.Spec.ServersPerShard)
        .Select(member => WhyUnready(view, shard, member))
        .FirstOrDefault(reason => reason is not null);

    static string? WhyUnready(ClusterView view, ShardRollout shard, Member member) =>
        !ServerHealth.IsFullyReady(view, member) ? $"{member} is not ready"
        : IsInCanaryPeriod(view, shard, member.Pod) ? $"{member} has only just started from the new template"
        : null;

    static bool IsInCanaryPeriod(ClusterView view, ShardRollout shard, PodObservation pod)
    {
        var age = view.Observation.At - pod.StartedAt;

        // A start time far in the future means that the node's clock is ahead. That must not block the update.
        return shard.IsCurrent(pod)
            && age > -CanaryPeriod
            && (pod.HasRestarted
                ? age < CanaryPeriodAfterCrash
                : age < CanaryPeriod && !HasPassedCanary(view, shard.Stamp));
    }

    static RuleResult PlanShard(ClusterView view, ShardRollout shard)
    {
        // Change a StatefulSet's template only when the rolling update reaches its shard, so that until then a lost pod
        // is recreated from the old, working template.
        if (shard.RecreateReason is not null)
        {
            return ReplaceStatefulSet.Plan(view, shard);
        }

        if (!shard.IsTemplateCurrent)
        {
            var others = RolloutState.Of(view).Shards.Where(other => other.Shard != shard.Shard);
            return RolloutSteps.ChangeTemplate(view, shard, others);
        }

        // Replicas do not know which slots are migrating, so none may be promoted meanwhile.
        var members = view.MembersOf(shard.Shard).ToList();
        if (members.Find(one => one.Server.IsMovingSlots && !MoveVersions.AwaitsOwnUpdate(view, one)) is { } moving)
        {
            var why = $"no pod of shard {shard.Shard} is replaced until {moving} has moved its slots";
            return RuleResult.Of(new Wait(Updating, why, view.GossipInterval) { IsLocal = true });
        }

        if (view.LeaderOf(shard.Shard) is not { } master)
        {
            return Wait($"shard {shard.Shard} has no master", view.GossipInterval);
        }

        var outdated = members.Where(member => shard.Outdated.Contains(member.Pod)).ToList();
        if (outdated.Count == 0)
        {
            return Wait($"{shard.Outdated[0].Name} does not answer", RequeueDelay);
        }

        // Replace replicas first, as that disrupts no client, and among them an unhealthy one first.
        var replica = outdated
            .Where(member => member.Id != master.Id && !AddVolumes.MustWait(view, shard, member.Ordinal))
            .OrderBy(member => ServerHealth.IsFullyReady(view, member))
            .ThenByDescending(member => shard.VolumeReplacements is [] ? default : member.Server.Volume)
            .ThenByDescending(member => member.Ordinal)
            .FirstOrDefault();

        // The master's old pod template may be why it is not ready, so do not wait for its readiness. It hands its role
        // over to a ready replica, and is then the first replica to be replaced.
        if (replica is { Pod.IsReady: true } && outdated.Contains(master) && !master.Pod.IsReady)
        {
            return Request(view, shard, master, [.. members.Where(member => member.Pod.IsReady)]);
        }

        // The other members must be ready, which proves the template. But two unready pods of the old template do not
        // wait for each other, as that template may be the cause.
        var next = replica ?? master;
        var reason = members.Where(other => other.Id != next.Id && (next.Pod.IsReady || shard.IsCurrent(other.Pod)))
            .Select(other => WhyUnready(view, shard, other))
            .FirstOrDefault(reason => reason is not null);
        return reason is not null ? Wait(reason, view.GossipInterval)
            : replica is not null ? Request(view, shard, replica)
            : PlanMaster(view, shard, master, members);
    }

    /// <summary>Updates the master. Normally it only hands over here, and is later replaced as a replica.</summary>
    static RuleResult PlanMaster(ClusterView view, ShardRollout shard, Member master, List<Member> members)
    {
        if (view.Spec.ServersPerShard > 1)
        {
            // Normally only an updated replica takes over. But when volumes are added, pod 0 must be replaced first, so
            // if it is the master, no replica is updated yet and any may take over.
            var current = members.FindAll(member => shard.IsCurrent(member.Pod));
            var isFirst = current is [] && AddVolumes.MustWait(view, shard, ordinal: 1);
            return Request(view, shard, master, isFirst ? members : current);
        }

        // If the spec wants no replicas but one is left, RemoveReplicas must remove it before the master is updated.
        return members.Count > 1 && LastCopy.HasToHandOver(view, master)
            ? RuleResult.Nothing
            : Request(view, shard, master);
    }

    static RuleResult Request(ClusterView view, ShardRollout shard, Member member, List<Member>? successors = null) =>
        ReplacementGate.Decide(view, new(shard, member.Pod, ReplacementClass.Needed, shard.Reason)
        {
            Volume = shard.VolumeReplacementOf(member.Pod),
            Successors = successors,
        });

    static RuleResult Wait(string message, TimeSpan requeueAfter) =>
        RuleResult.Of(new Wait(Updating, message, requeueAfter));
}
