using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Status;

/// <summary>The progress of a scaling, rebalancing or rolling update in a cluster that is serving.</summary>
/// <param name="Reason">The CamelCase reason for conditions.</param>
/// <param name="Message">What is still to be done.</param>
public sealed record Progress(string Reason, string Message)
{
    /// <summary>Returns the change in progress, or null. Slot moves that await approval do not count.</summary>
    public static Progress? Describe(ClusterView view)
    {
        if (SlotPlan.Of(view) is { } plan && (plan.Kind ?? plan.Operation?.Kind) is { } kind)
        {
            return new Progress(kind.ToString(), DescribeMoves(view, plan, kind));
        }

        if (!view.Observation.WasFormed)
        {
            return null;
        }

        if (view.Observation.Pods.Any(pod => pod.Shard < view.Spec.Shards && pod.Ordinal >= view.Spec.ServersPerShard))
        {
            var replicas = Plural.Of(view.Spec.ReplicasPerShard, "replica", "replicas");
            return new Progress("FewerReplicas", $"scaling to {replicas} of each master");
        }

        return !view.Spec.Update.Paused && RolloutState.Of(view) is { Reason: { } reason } roll
            ? new Progress("Updating", DescribeRoll(view, roll, reason))
            : IsRecreatingSet(view) && !WasReady(view.Observation.Cluster)
                ? new Progress("Updating", "updating: a StatefulSet is being recreated")
                : null;
    }

    /// <summary>
    /// Whether a StatefulSet is being recreated. That counts as progress by itself, as the shard's outdated pods and
    /// volumes cannot be detected until the new StatefulSet has its annotations.
    /// </summary>
    static bool IsRecreatingSet(ClusterView view) =>
        SavedStatefulSet.All(view.Observation).Any()
        || view.Observation.Pods.Any(pod =>
            pod.Shard < view.Spec.Shards && RolloutState.Of(view).Find(pod.Shard) is null);

    /// <summary>Whether this generation was Ready. Recreating StatefulSets for grown volumes keeps it Ready.</summary>
    static bool WasReady(RedisCluster cluster) => cluster.Status is { } status
        && status.ObservedGeneration == cluster.Metadata.Generation
        && status.Conditions.Any(condition => condition is { Type: Conditions.Ready, Status: "True" });

    static string DescribeMoves(ClusterView view, SlotPlan plan, SlotOperationKind kind)
    {
        var shards = Plural.Of(view.Spec.Shards, "shard", "shards");
        var left = $"{Plural.Of(plan.Remaining, "slot is", "slots are")} still to be moved";
        var emptied = Plural.Of(view.SurplusShards.Count, "emptied shard is", "emptied shards are");
        return kind switch
        {
            SlotOperationKind.ScalingIn when plan.Remaining == 0 =>
                $"scaling in to {shards}: all slots have moved, {emptied} still to be removed",
            SlotOperationKind.ScalingIn => $"scaling in to {shards}: {left}",
            SlotOperationKind.ScalingOut => $"scaling out to {shards}: {left}",
            _ => $"rebalancing: {left}",
        };
    }

    static string DescribeRoll(ClusterView view, RolloutState roll, string reason)
    {
        var left = Plural.Of(roll.PodsLeft, "pod is", "pods are");
        var now = roll.Shards.Where(shard => shard.IsRolling).Select(shard => $"shard {shard.Shard}").ToList();
        return $"updating ({reason}): {left} still to be {(ResizePods.AreUnderWay(view) ? "resized" : "replaced")}"
            + (now.Count == 0 ? "" : $", now of {string.Join(", ", now)}")
            + (ResizePods.ExplainFallback(view) is { } why ? $"; {why}" : "");
    }
}
