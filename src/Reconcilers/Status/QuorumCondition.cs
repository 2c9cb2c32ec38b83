using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>Builds QuorumSafe: whether all slots recover by themselves from the loss of any node or zone.</summary>
static class QuorumCondition
{
    public static Condition Build(ClusterView view)
    {
        if (view.Spec.Shards < 3)
        {
            return new(
                QuorumSafe,
                false,
                "TooFewShards",
                "with 1 or 2 shards no majority of masters is left to elect a replica when one fails: "
                + "only the operator can fail over");
        }

        var seen = view.Observation;
        var masters = view.Masters.Where(master => !master.Server.Slots.IsEmpty).ToList();
        var nodes = new FailureDomain("node", member => member.Pod.NodeName);
        var zones = new FailureDomain("zone", member => seen.HasZones ? seen.ZoneOf(member.Pod.NodeName) : null);
        if (FindMajorityInOneDomain(view, masters, nodes) is { } node)
        {
            return new(QuorumSafe, false, "OneHost", node);
        }

        if (FindMajorityInOneDomain(view, masters, zones) is { } zone)
        {
            return new(QuorumSafe, false, "OneZone", zone);
        }

        var count = Plural.Of(masters.Count, "master");
        if (masters.Count < 3 || !view.ServedSlots.IsFull)
        {
            var lack = masters.Count < 3 ? "too few to elect a replica" : "and some slots have no master";
            return new(QuorumSafe, false, "TooFewMasters", $"slots are served by {count}, {lack}");
        }

        var survived = seen.HasZones ? "node or zone" : "node";
        return (FindUnprotectedMaster(view, masters, nodes) ?? FindUnprotectedMaster(view, masters, zones)) is { } lone
            ? new(QuorumSafe, false, "NoReplicaElsewhere", lone)
            : new(QuorumSafe, true, "Spread", $"{count}, all slots survive the loss of any {survived}");
    }

    static string? FindMajorityInOneDomain(ClusterView view, List<Member> masters, FailureDomain domain) => (
        from master in masters
        where domain.Of(master) is { Length: > 0 }
        group master by domain.Of(master) into place
        let count = place.Count()
        where count * 2 > masters.Count
            || (count * 2 == masters.Count && count > 1 && !EvenSplitProof.Covers(view.Spec, count, masters.Count))
        select $"{domain.Kind} {place.Key} runs "
            + (masters.Count == 1 ? "the only master: " : $"{count} of {masters.Count} masters: ")
            + "if it fails, no majority is left to elect replicas"
            + (count * 2 == masters.Count ? ", and recovery.quorumLoss is Manual" : "")).FirstOrDefault();

    static string? FindUnprotectedMaster(ClusterView view, List<Member> masters, FailureDomain domain) => (
        from master in masters
        let place = domain.Of(master)
        where place is { Length: > 0 }
        where !view.ReplicasOf(master.Id).Any(replica => domain.Of(replica) != place && CanTakeOver(view, replica))
        select $"shard {master.Shard} has no replica that could take over if {domain.Kind} {place} fails")
        .FirstOrDefault();

    static bool CanTakeOver(ClusterView view, Member replica) =>
        ServerHealth.IsInSyncWithItsShard(view, replica)
        && !replica.Pod.IsTerminating
        && !replica.Server.Myself.Flags.HasFlag(ClusterNodeFlags.NoFailover);

    /// <summary>A kind of failure domain: "node" or "zone".</summary>
    /// <param name="Of">Returns a server's node or zone; null or empty if none counts.</param>
    sealed record FailureDomain(string Kind, Func<Member, string?> Of);
}
