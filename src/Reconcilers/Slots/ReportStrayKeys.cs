using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Reports keys that a master holds in other masters' slots, with no migration that redirects clients to them. They may
/// be the only copies, or stale copies of deleted keys. Unless they are known
/// <see cref="StaleCopies"/>, only the user can decide (law 10).
/// </summary>
public static class ReportStrayKeys
{
    public const string Reason = "StrayKeys";

    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from stray in view.Observation.StrayKeys
           let holder = view.Find(stray.Key)
           let owner = view.Owners.OwnerOf(stray.Value.First())
           where holder is not null && owner is not null && StaleCopies.On(view, holder).IsEmpty
           select Refuse(holder, stray.Value, owner),
    ]);

    public static string ExplainHidden(string holder) =>
        $"{holder} holds keys of slots that other masters own, so clients do not see these keys. Its version does not "
        + $"report which slots: {Reason} in docs/conditions.md says how to bring them back";

    static Refusal Refuse(Member holder, SlotSet slots, Member owner) => new(
        Reason,
        holder.Server.HidesForeignKeys
            ? ExplainHidden(holder.Pod.Name)
            : $"{holder} holds keys of slots {slots}, which other masters own, so clients do not see these keys. On "
                + $"{holder}, CLUSTER GETKEYSINSLOT {slots.First()} 100 lists them. CLUSTER SETSLOT {slots.First()} "
                + $"IMPORTING {owner.Id} brings them back. For stale copies, see {Reason} in docs/conditions.md")
    {
        HidesKeys = true,
    };
}
