using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Clears the MIGRATING or IMPORTING marks of an abandoned move (CLUSTER SETSLOT STABLE). The slots keep their owner.
/// No other server may hold keys in them, because clients would no longer find those keys.
/// </summary>
public sealed record CloseSlots(ServerReference Server, SlotSet Slots) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public StepLabel Label => new("close-slots", Server.Pod);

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

static class SlotCounts
{
    /// <summary>
    /// Returns the slots with keys, given COUNTKEYSINSLOT replies. A non-integer reply counts as keys.
    /// </summary>
    public static SlotSet WithKeys(SlotSet slots, IReadOnlyList<RespValue> counts) =>
        SlotSet.Of([.. slots.Where((_, index) => !counts[index].TryGetInteger(out var keys) || keys > 0)]);
}
