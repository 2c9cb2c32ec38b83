using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.PodReplacement;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that the cluster survives the loss of a node or zone, and that its slots are balanced.</summary>
static class PlacementCheck
{
    const string Name = "placement";
    const string Events = "see the cluster's events";

    /// <summary>Finds shards whose pods all share a node or a zone.</summary>
    public static IEnumerable<Finding> FindColocated(Examination exam)
    {
        var seen = exam.View.Observation;
        var scheduling = exam.View.Spec.Scheduling;
        var placed = seen.Pods.Where(pod => pod.NodeName.Length > 0 && pod.Shard < exam.View.Spec.Shards);
        foreach (var shard in placed.GroupBy(pod => pod.Shard).Where(shard => shard.Count() > 1))
        {
            if (shard.Select(pod => pod.NodeName).Distinct().ToList() is [var node])
            {
                yield return Colocated(shard, "node", node, scheduling.Hosts);
            }
            else if (seen.HasZones && shard.Select(pod => seen.ZoneOf(pod.NodeName)).Distinct().ToList() is [{ } zone])
            {
                yield return Colocated(shard, "zone", zone, scheduling.Zones);
            }
        }

        Finding Colocated(IGrouping<int, PodObservation> shard, string kind, string place, Spread spread) => new(
            UrgencyOf(spread),
            Name,
            $"all pods of shard {shard.Key} share {kind} {place}: if it fails, no replica is left to take over",
            AdviseOnMove(exam, $"free capacity in another {kind}", shard.Key)
            + $"; spec.scheduling.{(kind == "zone" ? "zones" : "hosts")}: Required keeps them apart");
    }

    /// <summary>Finds masters that are too few or too concentrated, and unbalanced shards.</summary>
    public static IEnumerable<Finding> FindUneven(Examination exam)
    {
        var view = exam.View;
        if (!view.ServedSlots.IsFull || exam.Change is not null)
        {
            yield break;
        }

        switch (exam.Condition(Conditions.QuorumSafe))
        {
            case { Reason: "TooFewShards", Message: { } message } when view.Spec.ReplicasPerShard > 0:
                yield return new(Urgency.Note, Name, message, "set spec.shards to 3 or more");
                break;
            case { Reason: ("OneHost" or "OneZone") and var reason, Message: { } message }:
                var isNode = reason == "OneHost";
                var spread = AdviseOnMove(exam, $"add {(isNode ? "nodes" : "zones")}");
                yield return new(
                    UrgencyOf(isNode ? view.Spec.Scheduling.Hosts : view.Spec.Scheduling.Zones),
                    Name,
                    message,
                    SpreadMasters.CanSpread(view)
                        ? exam.OperatorWill("hand over to a better placed replica after five calm minutes", Events)
                        : view.Spec.Scheduling.Respread ? spread : $"set spec.scheduling.respread, or {spread}");
                break;
        }

        if (exam.Condition(Conditions.Balanced) is { Reason: "AwaitingApproval", Message: { } moves })
        {
            yield return new(
                Urgency.Warning,
                Name,
                $"slots are spread unevenly, and spec.rebalance.mode is Manual; {moves}",
                "review the moves, and approve them");
        }
    }

    static string AdviseOnMove(Examination exam, string withoutTarget, int? shard = null)
    {
        var isAutomatic = MoveReplicas.IsAllowed(exam.View);
        var moves = exam.View.GetOrCompute(nameof(MoveReplicas), MoveReplicas.Find);
        if (moves.Find(move => move.Replica.Shard == (shard ?? move.Replica.Shard)) is not { } best)
        {
            return $"{withoutTarget}, {(isAutomatic ? "so that replicas can move" : "then run slotwise doctor again")}";
        }

        var byHand = $"check that node {best.Target.Metadata.Name} has capacity, and run "
            + $"slotwise replace {exam.View.Observation.Key.Name} {best.Replica} {exam.Scope}";
        return isAutomatic ? exam.OperatorWill($"move {best.Replica} to another node", byHand) : byHand;
    }

    /// <summary>Lowers the urgency if the user accepted the risk by disabling spreading.</summary>
    static Urgency UrgencyOf(Spread spread) => spread == Spread.None ? Urgency.Note : Urgency.Warning;
}
