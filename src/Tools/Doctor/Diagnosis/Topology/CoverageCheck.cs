using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Slots;
using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that every slot has exactly one master, and that it is serving.</summary>
static class CoverageCheck
{
    const string Name = "coverage";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var view = exam.View;
        if (view.ServedSlots.Complement() is { IsEmpty: false } missing)
        {
            yield return view.HadAllSlotsAssigned
                ? new(
                    Urgency.Critical,
                    Name,
                    $"no reachable master serves {Ranges(missing)} ({missing.Count} of "
                    + $"{SlotSet.SlotCount}): commands for their keys fail",
                    RemedyForUnserved(exam))
                : new(
                    Urgency.Critical,
                    Name,
                    $"the cluster is not formed yet: {Plural.Of(missing.Count, "slot has", "slots have")} no master",
                    exam.OperatorWill("assign them when the pods run", "see the findings about pods"));
        }

        if (view.Owners.Contested is { IsEmpty: false } contested)
        {
            var claimants = view.Masters.Where(master => master.Server.Slots.Overlaps(contested));
            yield return new(
                Urgency.Critical,
                Name,
                $"{Names(claimants)} each claim {Ranges(contested)}: writes to one of them get lost",
                SettleContestedSlots.Plan(view).Refusals.Count > 0
                    ? "decide whose keys count, as the finding SlotConflict says"
                    : exam.OperatorWill("leave them to one master", "check the network between these pods"));
        }

        var down = view.Members.Where(member => !member.Server.Cluster.IsOk).ToList();
        if (down.Count > 0 && view.HadAllSlotsAssigned)
        {
            yield return new(
                down.Exists(member => !member.Server.Slots.IsEmpty) ? Urgency.Critical : Urgency.Warning,
                Name,
                $"cluster_state is fail on {Names(down)}: clients get CLUSTERDOWN there",
                "a server serves a few seconds after it reaches a majority of the masters: "
                + $"bring masters back, and {AgreementCheck.BusAdvice(exam)}");
        }
    }

    static string RemedyForUnserved(Examination exam)
    {
        var (failover, recovery) = (PromoteReplicas.Plan(exam.View), RecoverUnclaimedSlots.Plan(exam.View));
        if (failover.Refusals.Concat(recovery.Refusals).FirstOrDefault() is { } refusal)
        {
            return $"decide, as the finding {refusal.Reason} says";
        }

        var masterless = exam.View.Observation.Pods.Where(pod => exam.View.MasterOf(pod.Shard) is null).ToList();
        if (failover.Steps is [] && masterless.Exists(pod => pod.ScriptKillCommand is not null))
        {
            return "kill the script, as the finding about it says; delete no pod";
        }

        if (failover.Steps is []
            && masterless.Find(pod => pod is { IsUnresponsive: true, IsRunning: true }) is { } hung)
        {
            return $"{hung.Name} runs, and may be in a long command or script: run slotwise top {exam.Target}, and "
                + "run slotwise doctor again; delete no pod, as it may hold the last copy of the keys";
        }

        const string BringBack = "bring the shard's pods back; delete none, as it may hold the last copy of the keys";
        return failover.Steps.Concat(recovery.Steps).FirstOrDefault() is { } step
            ? exam.OperatorWill(step.Description, BringBack)
            : BringBack;
    }
}
