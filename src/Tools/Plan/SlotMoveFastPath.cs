using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Slots;
using ReconcilePlan = Slotwise.Reconcilers.Planning.Plan;

namespace Slotwise.Tools.Plan;

/// <summary>
/// Speeds up a <see cref="PlanSimulation"/>. Scaling takes a reconcile per pair of shards, in which only slots move. So
/// all rules run in the first and last reconcile of such a series, and only the slot-moving rule in between. Work that
/// another rule wanted meanwhile is still undone, so it shows up in the last reconcile.
/// </summary>
sealed class SlotMoveFastPath
{
    /// <summary>The number of masters that own slots in this series, or null outside a series.</summary>
    int? _owners;
    ClusterView? _unchecked;

    /// <summary>Whether a skipped rule had something to plan, which invalidates the simulation so far.</summary>
    public bool HasMissed { get; private set; }

    public ReconcilePlan Plan(ClusterView view)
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

    static bool OnlyMoves(ReconcilePlan plan) =>
        plan is { Steps: [_, ..], Waits: [], Refusals: [] } && plan.Steps.All(step => step is MoveSlots);
}
