using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Points one side of an abandoned move at the right peer, after a failover or because the keys are elsewhere. CLUSTER
/// SETSLOT MIGRATING or IMPORTING overwrites the earlier mark, so the slots stay open: without a mark, clients would
/// not find the keys that have moved.
/// </summary>
/// <param name="Server">The owner of the slots, or the master that imports them.</param>
/// <param name="Peer">The server that the mark must name.</param>
/// <param name="IsOwner">Whether the server owns the slots (MIGRATING) or imports them (IMPORTING).</param>
public sealed record RedirectMove(ServerReference Server, SlotSet Slots, MemberReference Peer, bool IsOwner) : IRepair
{
    /// <summary>
    /// The size of a SELECT plus the shortest write in the replication stream. A promoted master whose offset has grown
    /// by less has only sent pings, so no client has written to it yet.
    /// </summary>
    const int FirstWriteBytes = 43;

    static readonly RedisCommand<RedisInfo> History = ServerCommands.Info("replication");

    /// <summary>Tracks the shard's open slots in which the owner's copy of a key is the right one.</summary>
    public required OpenedSlots Opened { get; init; }

    public IReadOnlyList<ServerReference> Servers => [Server];

    public StepLabel Label => new("redirect-slot-move", Server.Pod);

    public string Description => IsOwner
        ? $"have {Server} migrate slots {Slots} to {Peer}"
        : $"have {Server} import slots {Slots} from {Peer}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (IsOwner && await UnacknowledgedCopies.DeleteAsync(this, context, cancellationToken) is > 0 and var deleted)
        {
            return StepOutcome.Done(
                "StaleKeysDeleted",
                $"deleted {Plural.Of(deleted, "key")} that an interrupted transfer had left on {Peer}: clients use the "
                + $"current keys on {Server}");
        }

        RedisCommand[] commands =
        [
            .. IsOwner
                ? Slots.Select(slot => ClusterCommands.SetSlotMigrating(slot, Peer.Id))
                : Slots.Select(slot => ClusterCommands.SetSlotImporting(slot, Peer.Id)),
        ];
        return StepOutcome.Of(
            IsOwner
                ? await MarkOwnerAsync(commands, context, cancellationToken)
                : await context.ExecuteAsync(Server, Precondition, commands, cancellationToken),
            $"could not {Description}",
            new StepOutcome(
                StepResult.Done,
                $"{Server} resumes an abandoned move of slots {Slots} {(IsOwner ? "to" : "from")} {Peer}"));
    }

    static bool IsUnwrittenSincePromotion(RedisInfo info) =>
        info.Number("second_repl_offset") is > 0 and var next && info.MasterOffset + 1 - next < FirstWriteBytes;

    async Task<Answer> MarkOwnerAsync(
        RedisCommand[] commands, StepContext context, CancellationToken cancellationToken)
    {
        // The slots that were not MIGRATING for a while, so clients may have recreated keys that had already moved.
        var exposed = SlotSet.Empty;
        try
        {
            var answer = await context.ExecuteAsync(Server, Check, [.. commands, History], cancellationToken);
            if (answer.Replies?.All(reply => !reply.IsError) == true
                && IsUnwrittenSincePromotion(History.Read(answer.Replies[^1])))
            {
                exposed = SlotSet.Empty;
            }

            return answer;
        }
        finally
        {
            Opened.Forget(exposed);
        }

        string? Check(ClusterNodesTable nodes)
        {
            exposed = Slots.Except(SlotSet.Of([.. nodes.Myself?.Migrating.Select(open => open.Slot) ?? []]));
            return Precondition(nodes);
        }
    }

    string? Precondition(ClusterNodesTable nodes) =>
        nodes.Myself is not { IsMaster: true } myself ? $"{Server} is no longer a master"
        : (IsOwner ? !Slots.IsSubsetOf(myself.Slots) : Slots.Overlaps(myself.Slots))
            ? $"the owner of some of the slots {Slots} has changed"
        : null;
}
