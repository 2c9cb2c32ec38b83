using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Removes the marks of an abandoned move. The slots keep their owner. No other server may hold keys of them, because
/// clients would not find these any more.
/// </summary>
public sealed record CloseSlots(ServerReference Server, SlotSet Slots) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public string Description => $"close slots {Slots} on {Server}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        RedisCommand[] counts = [.. Slots.Select(ClusterCommands.CountKeysInSlot)];
        RedisCommand[] commands = [.. Slots.Select(ClusterCommands.SetSlotStable)];
        return StepOutcome.Of(
            await context.ExecuteAsync(Server, counts, Precondition, commands, cancellationToken),
            $"{Server} did not close slots {Slots}",
            StepOutcome.Done("SlotsClosed", $"closed slots {Slots} on {Server}, left open by an abandoned move"));
    }

    string? Precondition(ClusterNodesTable nodes, IReadOnlyList<RespValue> counts)
    {
        if (nodes.Myself is not { IsMaster: true } myself)
        {
            return $"{Server} is no longer a master";
        }

        var foreign = Slots.Except(myself.Slots);
        return SlotCounts.WithKeys(Slots, counts).Overlaps(foreign)
            ? $"{Server} now holds keys of slots that it does not own"
            : null;
    }
}

/// <summary>
/// Has one side of an abandoned move name the other side: one of them failed over, or the keys are elsewhere. The slots
/// stay open meanwhile, because without a mark clients do not find the keys that have moved. For that, SETSLOT
/// MIGRATING and IMPORTING simply replace an earlier mark.
/// </summary>
/// <param name="Server">The owner of the slots, or the master that imports them.</param>
/// <param name="Slots">The slots.</param>
/// <param name="Peer">The node that it must name.</param>
/// <param name="IsOwner">Whether the server owns the slots, so that they move away from it.</param>
public sealed record RedirectMove(ServerReference Server, SlotSet Slots, NodeReference Peer, bool IsOwner) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public string Description => IsOwner
        ? $"have {Server} migrate slots {Slots} to {Peer}"
        : $"have {Server} import slots {Slots} from {Peer}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        RedisCommand[] commands =
        [
            .. IsOwner
                ? Slots.Select(slot => ClusterCommands.SetSlotMigrating(slot, Peer.Id))
                : Slots.Select(slot => ClusterCommands.SetSlotImporting(slot, Peer.Id)),
        ];
        return StepOutcome.Of(
            await context.ExecuteAsync(Server, Precondition, commands, cancellationToken),
            $"could not {Description}",
            new StepOutcome(
                StepResult.Done,
                $"{Server} resumes an abandoned move of slots {Slots} {(IsOwner ? "to" : "from")} {Peer}"));
    }

    string? Precondition(ClusterNodesTable nodes) =>
        nodes.Myself is not { IsMaster: true } myself ? $"{Server} is no longer a master"
        : (IsOwner ? !Slots.IsSubsetOf(myself.Slots) : Slots.Overlaps(myself.Slots))
            ? $"the owner of some of the slots {Slots} has changed"
        : null;
}

static class SlotCounts
{
    /// <summary>The slots with keys, by replies to COUNTKEYSINSLOT. One that is no number counts as keys.</summary>
    public static SlotSet WithKeys(SlotSet slots, IReadOnlyList<RespValue> counts) =>
        SlotSet.Of([.. slots.Where((_, index) => !counts[index].TryGetInteger(out var keys) || keys > 0)]);
}
