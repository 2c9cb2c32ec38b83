using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Slots;
using ReconcilePlan = Slotwise.Reconcilers.Planning.Plan;

namespace Slotwise.Tools.Plan;

/// <summary>
/// Speeds up a <see cref="PlanSimulation"/>. Scaling takes one reconcile per pair of shards, in which only slots move.
/// So the operator's full planning runs only in the first and last reconcile of such a series, and only its planning of
/// slot moves in between. Other work that came due meanwhile is still undone, so the last reconcile detects it.
/// </summary>
sealed class SlotMoveFastPath
{
    /// <summary>The number of masters with slots, while successive reconciles only move slots; else null.</summary>
    int? _owners;
    ClusterView? _unchecked;

    /// <summary>Whether planning only slot moves overlooked other work, which invalidates the simulation.</summary>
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
