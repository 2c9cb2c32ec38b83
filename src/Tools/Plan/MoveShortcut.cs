using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Slots;
using PassPlan = Slotwise.Reconcilers.Planning.Plan;

namespace Slotwise.Tools.Plan;

/// <summary>
/// Plans the passes of a rehearsal. Scaling takes a pass for each pair of shards, in which only slots move. So all
/// rules are asked in the first and the last pass of such a series, and in between only the one that moves slots.
/// Whatever another rule began to want meanwhile has not been done, so it still wants that in the last pass.
/// </summary>
sealed class MoveShortcut
{
    /// <summary>How many masters own slots in this series; null outside of one.</summary>
    int? _owners;
    ClusterView? _unchecked;

    /// <summary>Whether another rule had something to say during a series. Then the passes so far are void.</summary>
    public bool HasMissed { get; private set; }

    public PassPlan Plan(ClusterView view)
    {
        var owners = view.Masters.Count(master => !master.Server.Slots.IsEmpty);
        if (owners == _owners && Rules.PlanMoves(view) is var moves && OnlyMoves(moves))
        {
            _unchecked = view;
            return moves;
        }

        EndSeries();
        var plan = Rules.Plan(view);
        _owners = OnlyMoves(plan) ? owners : null;
        return plan;
    }

    public void EndSeries()
    {
        HasMissed |= _unchecked is not null && !OnlyMoves(Rules.Plan(_unchecked));
        _unchecked = null;
    }

    static bool OnlyMoves(PassPlan plan) =>
        plan is { Steps: [_, ..], Waits: [], Refusals: [] } && plan.Steps.All(step => step is MoveSlots);
}
