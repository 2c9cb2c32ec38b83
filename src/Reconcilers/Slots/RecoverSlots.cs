using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>Assigns slots that no master claims to a master.</summary>
/// <param name="Misattributed">Those of the slots that this master wrongly attributes to another server.</param>
public sealed record RecoverSlots(ServerReference Master, SlotSet Slots, SlotSet Misattributed) : IRepair
{
    /// <summary>Whether the keys of these slots are lost, so that the master serves them empty.</summary>
    public bool IsLoss { get; init; }

    /// <summary>
    /// Whether to bump the epoch of the master that gets the unclaimed slots first. Otherwise the other servers believe
    /// the slots' last owner, whose epoch is higher, and make a master without slots a replica of that owner.
    /// </summary>
    public bool RaisesEpoch { get; init; }

    public IReadOnlyList<ServerReference> Servers => [Master];

    public StepLabel Label => new("recover-slots", Master.Pod);

    public string Description => IsLoss
        ? $"give slots {Slots}, whose keys are lost, to {Master}"
        : $"give slots {Slots}, which no master claims, to {Master}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        List<RedisCommand> commands = Misattributed.IsEmpty ? [] : [ClusterCommands.DelSlotsRange(Misattributed)];
        if (RaisesEpoch)
        {
            commands.Add(ClusterCommands.BumpEpoch);
        }

        commands.Add(ClusterCommands.AddSlotsRange(Slots));
        return StepOutcome.Of(
            await context.ExecuteAsync(Master, Precondition, commands, cancellationToken),
            $"{Master} did not take slots {Slots}",
            IsLoss ? ReportLoss()
                : StepOutcome.Done("SlotsRecovered", $"{Master} was given slots {Slots}, which no master claimed"));
    }

    StepOutcome ReportLoss()
    {
        var message = $"{Master} was given slots {Slots} empty: all servers that had their keys are gone";
        return StepOutcome.Done("SlotsReassigned", message) with { IsWarning = true };
    }

    string? Precondition(ClusterNodesTable nodes) =>
        nodes.Myself is not { IsMaster: true } myself ? $"{Master} is no longer a master"
        : nodes.CoveredSlots.Intersect(Slots) != Misattributed || myself.Slots.Overlaps(Slots)
            ? $"{Master} has changed its view of who owns slots {Slots}"
        : null;
}
