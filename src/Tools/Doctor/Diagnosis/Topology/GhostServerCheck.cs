using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Finds entries in CLUSTER NODES whose server runs in none of the pods.</summary>
static class GhostServerCheck
{
    public static IEnumerable<Finding> Find(Examination exam) =>
        from known in exam.View.EntriesWithoutMember()
        group known by known.Node.Id into ghost
        where !IsInUnresponsivePod(exam.View, ghost.Key)
        orderby ghost.Key
        let node = ghost.MaxBy(known => known.Node.Slots.Count).Node
        let address = node.Ip.Length > 0 ? node.Ip : "no address"
        let slots = node.Slots.IsEmpty ? "" : $", with {Plural.Of(node.Slots.Count, "slot")}"
        select new Finding(
            exam.IsChanging && node.Slots.IsEmpty ? Urgency.Note : Urgency.Warning,
            "ghosts",
            $"server {node.Id} ({address}{slots}) runs in none of the pods, but is known to "
            + $"{Names(ghost.Select(known => known.Witness))}: clients may try to reach it",
            exam.OperatorWill(
                "have it forgotten, once all pods answer and no slot or replica depends on it",
                "see the other findings; do not send CLUSTER FORGET while it has slots or replicas"));

    /// <summary>
    /// Whether this node ID belongs to an existing pod that is merely unresponsive. Another check reports such pods, so
    /// the ID is not reported as a leftover in CLUSTER NODES.
    /// </summary>
    static bool IsInUnresponsivePod(ClusterView view, NodeId node) =>
        MissingServers.PodOf(view, node) is not null && MissingServers.MayReturn(view, node);
}
