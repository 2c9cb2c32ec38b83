using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>Reports that the target of a move was lost before its replicas were known to have the moved keys.</summary>
/// <param name="Slots">The slots that may have lost keys.</param>
/// <param name="IsBehind">Whether the successor is known to lack writes from the time of the move.</param>
public sealed record ReportUnreplicatedKeys(
    string Successor, SlotSet Slots, bool IsBehind, UnreplicatedKeys Keys, PendingKeys Pending) : IQuietRepair
{
    public IReadOnlyList<ServerReference> Servers => [];

    /// <summary>After the loss is stored, which fires the alert and holds the last backup.</summary>
    public int Stage => Stages.Last;

    public StepLabel Label => new("report-unreplicated-keys", Successor);

    public string Description => $"report that {Successor} may lack moved keys";

    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from move in UnreplicatedMoves.Of(view).Pending
           let successor = view.MasterOf(move.Target)
           where successor is not null && successor.Server.Info.ReplicationId != move.Pending.End.Id
           let wasReached = move.Pending.End.WasReachedBy(successor.Server.Info)
           where !(wasReached == true && move.Pending.IsExact)

           // A job's keys stay on its source until the slots have moved.
           let source = view.MasterOf(move.Source)
           where source is not null || !move.Pending.IsJob
           let slots = move.Pending.IsJob ? move.Pending.Slots.Except(source!.Server.Slots) : move.Pending.Slots
           select new ReportUnreplicatedKeys(
               successor.Pod.Name, slots, wasReached == false && !slots.IsEmpty, move.Keys, move.Pending),
    ]);

    public Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        Keys.Forget(Pending);
        var finding = IsBehind ? "lacks its last writes" : "is not known to have its last writes";
        var message = $"keys that had just moved in slots {Slots} may be lost: the master that received them was "
            + $"lost, and {Successor} {finding}. Check these slots, and restore missing keys from a backup";
        return Task.FromResult(Slots.IsEmpty
            ? new StepOutcome(StepResult.Done, $"the interrupted migration job to {Successor} had moved no slot")
            : StepOutcome.Done("KeysMayBeLost", message) with { IsWarning = true });
    }
}
