using Slotwise.Reconcilers.Slots;
using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Finds slots that a migration left in the MIGRATING or IMPORTING state.</summary>
static class OpenSlotCheck
{
    public static IEnumerable<Finding> Find(Examination exam)
    {
        var view = exam.View;
        var marked = view.Masters.Where(master => !master.Server.OpenSlots.IsEmpty).ToList();
        if (marked.Count == 0)
        {
            yield break;
        }

        var slots = marked.Aggregate(SlotSet.Empty, (all, master) => all.Union(master.Server.OpenSlots));
        var repair = OpenSlots.FindMoves(view).Count > 0 ? "finish the move" : "take the move back";
        yield return new(
            exam.IsChanging ? Urgency.Note : Urgency.Warning,
            "open slots",
            $"a move has left {Ranges(slots)} open on {Names(marked)}: "
            + "clients are redirected with ASK, and commands with several keys may fail with TRYAGAIN",
            OpenSlots.Close(view).Refusals is [var refusal, ..]
                ? $"decide whose keys count, as the finding {refusal.Reason} says"
                : exam.OperatorWill(repair, "slotwise status says what it waits for"));
    }
}
