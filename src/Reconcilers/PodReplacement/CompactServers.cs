using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.PodReplacement;

/// <summary>
/// Reclaims memory in a shard that the memory guard reports as persistently fragmented. A full sync yields a compact
/// copy, so a replica is replaced, the master hands over to it, and the former master is then replaced too.
/// </summary>
public static class CompactServers
{
    const string Reason = "its memory is fragmented, and a fresh copy of its keys is compact";

    public static RuleResult Plan(ClusterView view)
    {
        var due = view.Observation.Memory.Pressured.Where(shard => shard.ToCompact.Count > 0).ToList();
        if (due is []
            || view is not { IsFormed: true, Spec.Update.Paused: false, Unreachable.Count: 0 }
            || view.Members.Count < view.Spec.Shards * view.Spec.ServersPerShard
            || !view.Members.All(member => ServerHealth.IsFullyReady(view, member)))
        {
            return RuleResult.Nothing;
        }

        // The cluster keeps working while a fragmented server awaits replacement, so the status reports no wait. A
        // later reconcile checks again.
        return RuleResult.Of([.. due.SelectMany(shard => FindSteps(view, shard)).Take(1)]);
    }

    static IReadOnlyList<IStep> FindSteps(ClusterView view, PressuredShard shard)
    {
        if (view.MasterOf(shard.Shard) is not { } master
            || RolloutState.Of(view).Find(shard.Shard) is not { NeedsUpdate: false } rollout
            || view.MembersOf(shard.Shard).Any(member => !HasUsableAof(view, member)))
        {
            return [];
        }

        var replicas = view.ReplicasOf(master.Id).ToList();
        var compact = replicas.FindAll(one => 2 * one.Server.Memory.Fragmentation < master.Server.Memory.Fragmentation);
        if (compact is not [] && IsDue(master))
        {
            return Handovers.Plan(view, rollout.Set, master, compact, $"the memory of {master} is fragmented").Steps;
        }

        // The new pod's full sync makes the master fork. Keep the replica if the master lacks the memory for that.
        return replicas.Find(IsDue) is { } fragmented && ForkHeadroom.DescribeShortage(master) is null
            ? [RolloutSteps.Replace(view, rollout, fragmented.Pod) with { Reason = Reason }]
            : [];

        bool IsDue(Member member) => shard.ToCompact.Contains(member.Pod.Name);
    }

    /// <summary>Whether the server's AOF, if it has one, is usable, so that it would restart with its keys.</summary>
    static bool HasUsableAof(ClusterView view, Member member) => !AofRepair.IsDue(view, member)
        && member.Server.Volume != VolumeLevel.Full
        && (member.Server.IsMaster || member.Server.Info is not { IsAofEnabled: true, IsAofBehind: true });
}
