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

    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. view.Observation.Memory.Pressured.Where(shard => shard.ToCompact.Count > 0)
            .SelectMany(shard => FindSteps(view, shard))
            .Take(1),
    ]);

    static IReadOnlyList<IStep> FindSteps(ClusterView view, PressuredShard shard)
    {
        if (view.MasterOf(shard.Shard) is not { } master || RolloutState.Of(view).Find(shard.Shard) is not { } rollout)
        {
            return [];
        }

        var replicas = view.ReplicasOf(master.Id).ToList();
        var compact = replicas.FindAll(one => 2 * one.Server.Memory.Fragmentation < master.Server.Memory.Fragmentation);
        var next = compact is not [] && IsDue(master) ? master : replicas.Find(IsDue);
        return next is null ? [] : ReplacementGate
            .Decide(view, new(rollout, next.Pod, ReplacementClass.Optional, Reason) { Successors = compact }).Steps;

        bool IsDue(Member member) => shard.ToCompact.Contains(member.Pod.Name);
    }
}
