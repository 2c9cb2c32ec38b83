using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.State;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>The conditions about slots, replicas and where the masters run.</summary>
static class TopologyConditions
{
    public static IEnumerable<Condition> Build(ClusterView view) =>
        [BuildSlots(view), BuildReplicas(view), BuildBalanced(view), QuorumCondition.Build(view)];

    static Condition BuildSlots(ClusterView view)
    {
        if (view.IsFormed)
        {
            return new(SlotsCovered, true, "Covered", "every slot has an owner and all servers agree on it");
        }

        var missing = view.ServedSlots.Complement();
        return missing.IsEmpty
            ? new(SlotsCovered, false, "Disagreement", "every slot has an owner, but not all servers agree on it yet")
            : new(SlotsCovered, false, "Uncovered", $"no reachable master serves slots {missing}");
    }

    static Condition BuildReplicas(ClusterView view)
    {
        var wanted = view.Spec.Shards * view.Spec.ReplicasPerShard;
        var inSync = view.Members.Count(member =>
            member.Shard < view.Spec.Shards
            && member.Ordinal < view.Spec.ServersPerShard
            && !member.Server.IsMaster
            && ServerHealth.IsInSyncWithItsShard(view, member));
        var counts = $"{inSync} of {Plural.Of(wanted, "replica is", "replicas are")} in sync";
        return inSync < wanted
            ? new(ReplicasInSync, false, "OutOfSync", counts)
            : new(ReplicasInSync, true, wanted == 0 ? "NoReplicas" : "InSync", counts);
    }

    static Condition BuildBalanced(ClusterView view)
    {
        if (SlotPlan.Of(view) is { Proposal: { } proposal } plan)
        {
            var key = view.Observation.Key;
            var moves =
                from transfer in proposal.Transfers
                let source = plan.Holders[transfer.From].Shard
                let target = plan.Holders[transfer.To].Shard
                select $"{Plural.Of(transfer.Slots.Count, "slot")} from shard {source} to {target}";
            moves = view.Spec.Rebalance.Measure == RebalanceMeasure.Slots ? moves : ["what slotwise plan shows"];
            return new(
                Balanced,
                false,
                "AwaitingApproval",
                $"to be moved: {Join(moves)}; approve it with "
                + $"kubectl annotate rediscluster.redis.slotwise.dev {key.Name} -n {key.Namespace} "
                + $"--overwrite {RedisClusterAnnotations.ApproveRebalance}={proposal.Id}");
        }

        if (view.Spec.Rebalance.Measure != RebalanceMeasure.Slots)
        {
            return CapacityConditions.BuildBalanced(view);
        }

        // Judge balance by the slots that shards own now, not by those they will own after the running moves.
        var share = (double)SlotSet.SlotCount / view.Spec.Shards;
        for (var shard = 0; shard < view.Spec.Shards; shard++)
        {
            var slots = view.MasterOf(shard)?.Server.Slots.Count ?? 0;
            if (!SlotBalancer.IsNearShare(slots, share, view.Spec.Rebalance.TolerancePercent))
            {
                return new(
                    Balanced,
                    false,
                    "Unbalanced",
                    $"shard {shard} owns {Plural.Of(slots, "slot")}, the mean is {share:0}");
            }
        }

        return new(Balanced, true, "Balanced", "all shards own their share of the slots");
    }
}
