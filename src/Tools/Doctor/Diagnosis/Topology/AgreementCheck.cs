using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that all servers know and reach each other, and agree on slots and roles.</summary>
static class AgreementCheck
{
    const string Name = "agreement";

    public static string BusAdvice(Examination exam) =>
        $"check that the pods reach each other on port {ClusterPorts.Bus(exam.View.Observation.Cluster)}";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var view = exam.View;
        if (!view.HadAllSlotsAssigned)
        {
            yield break;
        }

        // While the operator changes the cluster, servers briefly disagree until gossip catches up, so only note it.
        var urgency = exam.IsChanging ? Urgency.Note : Urgency.Warning;
        var gossip = $"gossip settles this within seconds; if it lasts, {BusAdvice(exam)}";
        if (Pairs(view, (_, known) => known is null) is [_, ..] unknown)
        {
            yield return new(
                urgency,
                Name,
                $"servers do not know each other: {Describe(unknown, "does not know")}",
                exam.OperatorWill("introduce them", BusAdvice(exam)));
        }

        if (Pairs(view, (other, known) => known is not null && known.Slots != other.Server.Slots) is [_, ..] slots)
        {
            yield return new(
                urgency,
                Name,
                $"servers disagree on slots, and misdirect clients: {Describe(slots, "is wrong about those of")}",
                gossip);
        }

        if (Pairs(view, (other, known) => known is not null && known.MasterId != other.Server.Myself.MasterId)
            is [_, ..] roles)
        {
            yield return new(
                urgency,
                Name,
                $"servers disagree on who follows whom, so an election may fail: {Describe(roles, "is wrong about")}",
                gossip);
        }

        if (Pairs(view, (_, known) => known is { HasFailed: true } or { IsPossiblyFailing: true }) is [_, ..] suspected)
        {
            yield return new(
                urgency,
                Name,
                $"responsive servers are flagged as failing: {Describe(suspected, "does not hear")}",
                gossip);
        }

        var owners = view.Masters.Where(master => !master.Server.Slots.IsEmpty);
        foreach (var same in owners.GroupBy(master => master.Server.Myself.ConfigEpoch).Where(same => same.Count() > 1))
        {
            yield return new(
                urgency,
                Name,
                $"{Names(same)} share epoch {same.Key}: neither would win a dispute over a slot",
                gossip);
        }
    }

    /// <summary>Returns the pairs of servers where the witness's CLUSTER NODES entry for the other is wrong.</summary>
    static List<(Member Witness, Member Other)> Pairs(ClusterView view, Func<Member, ClusterNode?, bool> isWrong) =>
    [
        .. from witness in view.Members
           from other in view.Members
           where other != witness && isWrong(other, witness.Server.NodeTable.Find(other.Id))
           select (witness, other),
    ];

    static string Describe(List<(Member Witness, Member Other)> pairs, string verb) =>
        Names(pairs.Select(pair => $"{pair.Witness} {verb} {pair.Other}"));
}
