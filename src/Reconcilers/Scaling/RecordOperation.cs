using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Annotates the StatefulSets with why slots are about to move, and which shards are to be removed, before the first
/// move. After a crash the next operator finishes the work, and users see from the start what is going on.
/// </summary>
public static class RecordOperation
{
    public static RuleResult Plan(ClusterView view)
    {
        if (InvalidSpec.Of(view).Count > 0 || SlotPlan.Of(view) is not { } plan)
        {
            return RuleResult.Nothing;
        }

        var steps = new List<IStep>();
        foreach (var shard in view.SurplusShards)
        {
            if (view.StatefulSet(shard) is { } surplus && !ShardAnnotations.Draining.Read(surplus))
            {
                var purpose = $"mark shard {shard} as one to be emptied and removed";
                steps.Add(new ChangeStatefulSet(
                    ObjectReference.Of(surplus), [ShardAnnotations.Draining.To(true)], purpose));
            }
        }

        if (view.StatefulSet(0) is not { } first || SavedStatefulSet.AwaitsAnnotations(view, 0))
        {
            return RuleResult.Of(steps);
        }

        var set = ObjectReference.Of(first);
        var annotations = MovePace.Finish(view, plan);
        var goal = SlotGoal.Annotation.To(plan.Kind is null && view.IsFormed ? null : plan.Goal);
        annotations.AddRange(new[] { goal, RecordDepartures.Of(view, plan) }.Where(change => change.Changes(first)));
        if (plan.Kind is { } kind && kind != plan.Operation?.Kind)
        {
            annotations.Add(SlotOperation.Annotation.To(new(kind, view.Observation.At)));
            annotations.Add(MovePace.Begin(view, plan));
            steps.Add(Record(DescribeStart(view, plan, kind)) with { Event = kind.ToString() });
        }
        else if (plan is { Kind: null, Operation: not null } && view.IsFormed)
        {
            annotations.Add(SlotOperation.Annotation.Removal);
            steps.Add(Record(DescribeCompletion(view, plan)) with { Event = "Balanced" });
        }
        else if (annotations.Count > 0)
        {
            steps.Add(Record("record where slots go, or how long they took"));
        }

        return RuleResult.Of(steps);

        ChangeStatefulSet Record(string purpose) => new(set, annotations, purpose) { IsClusterWide = true };
    }

    static string DescribeStart(ClusterView view, SlotPlan plan, SlotOperationKind kind)
    {
        var moves = $"{Plural.Of(plan.Remaining, "slot is", "slots are")} to move";
        var surplus = $"{(view.SurplusShards.Count == 1 ? "shard" : "shards")} {string.Join(", ", view.SurplusShards)}";
        return kind switch
        {
            SlotOperationKind.ScalingOut => $"scaling out to {WantedShards(view)}: {moves}",
            SlotOperationKind.ScalingIn =>
                $"scaling in to {WantedShards(view)}: {moves}, then {surplus} will be removed",
            _ => UsageBalancing.MeasureOf(view) switch
            {
                RebalanceMeasure.Memory when Skew.OfMemory(view.Masters) is { } skew =>
                    $"rebalancing, as {skew.MemoryText}: {moves}",
                RebalanceMeasure.Load when Skew.OfLoad(view.Masters, view.Observation.Usage.Metrics) is { } skew =>
                    $"rebalancing, as the load of shard {skew.Shard} is {skew.DeviationText}: {moves}",
                _ => $"rebalancing: {moves}",
            },
        };
    }

    static string DescribeCompletion(ClusterView view, SlotPlan plan)
    {
        var counts = plan.Holders.Select(holder => holder.Slots.Count).ToList();
        var each = counts.Min() == counts.Max() ? $"{counts.Min()}" : $"{counts.Min()} to {counts.Max()}";
        var elapsed = plan.Operation is { } operation ? view.Observation.At - operation.Start : TimeSpan.Zero;
        return $"all slots are where they belong after {elapsed.TotalSeconds:0} s: "
            + $"{WantedShards(view)} with {each} slots each";
    }

    static string WantedShards(ClusterView view) => Plural.Of(view.Spec.Shards, "shard");
}
