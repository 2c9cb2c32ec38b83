using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Restores;

/// <summary>
/// Deletes the function library that marks a restore as incomplete from a master, once the keys are complete or the
/// user has accepted them as they are.
/// </summary>
public sealed record RemoveRestoreMarker(ServerReference Master) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Master];

    public StepLabel Label => new("remove-restore-mark", Master.Pod);

    public string Description => $"remove the mark of half a restore from {Master}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
        StepOutcome.Of(
            await context.ExecuteAsync(
                Master, _ => null, TemporaryPermissions.Wrap(PartialRestoreMarker.Remove), cancellationToken),
            $"{Master} keeps the mark of half a restore",
            new StepOutcome(StepResult.Done, Description));

    /// <summary>
    /// Plans to remove the markers of an incomplete restore. A new master inherits such a marker when another master's
    /// functions are copied to it, and no restore Job clears it while that master has no slots.
    /// </summary>
    public static RuleResult Plan(ClusterView view)
    {
        var record = WriteState.Of(view).Current;
        var isAccepted = record.Restore is null or { Stage: RestoreStage.Ended }
            && record.PartialRestore?.IsAcceptedBy(view.Observation.Cluster) == true;
        var isCaughtUp = record.CatchUp?.Stage == CatchUpStage.Opening;
        return RuleResult.Of(
        [
            .. from master in (view.Observation.PartlyRestored ?? []).Select(view.Find).OfType<Member>()
               let isInherited = record.PartialRestore is null
                   && master.Server is { Slots.IsEmpty: true, HoldsKeys: false }
               where isAccepted || isCaughtUp || isInherited
               select new RemoveRestoreMarker(master.Reference),
        ]);
    }
}
