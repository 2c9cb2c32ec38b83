namespace Slotwise.Redis.SlotMoves;

/// <summary>Changes the owner of slots that are open on both sides and have no key left at the source.</summary>
sealed class SlotOwnership(SlotMove move, bool isTargetValkey)
{
    // Questions to the source until it has heard of the new owner: one or two, on an overloaded machine a hundred.
    const int MaxQuestions = 300;

    /// <summary>Valkey waits up to 2 s for its replicas to confirm a change.</summary>
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    static readonly RedisCommand Multi = new("MULTI");
    static readonly RedisCommand Exec = new("EXEC");
    static readonly RedisCommand<RedisInfo> Role = ServerCommands.Info("replication");

    /// <summary>
    /// Why the slots must not be taken any more, or null. A demoted source lists them as empty while clients write to
    /// its successor. After the operator stood still for minutes they may belong to another node, whose keys would be
    /// deleted.
    /// </summary>
    public async Task<string?> FindChangeAsync(SlotSet slots, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(AskAsync(move.Source, [ClusterCommands.Nodes], cancellationToken), AskAsync(move.Target, [ClusterCommands.Nodes], cancellationToken));
        var (source, target) = (ClusterCommands.Nodes.Read(answers[0][0]).Myself, ClusterCommands.Nodes.Read(answers[1][0]).Myself);
        return source is not { IsMaster: true } || !slots.IsSubsetOf(source.Slots) ? $"{move.Source.Session.Endpoint} does not own slots {slots} any more"
            : target is not { IsMaster: true } || !slots.IsSubsetOf(SlotSet.Of([.. target.Importing.Where(open => open.Peer == move.Source.Id).Select(open => open.Slot)])) ? $"{move.Target.Session.Endpoint} does not import slots {slots} any more"
            : null;
    }

    /// <summary>
    /// Makes the target the owner; returns the slots for which it refused. After each SETSLOT NODE it tells every node,
    /// which costs each 20 microseconds: 4 s of processor time for 4096 slots and 50 nodes. So of many slots the first
    /// raises the epoch, the others are taken in silence, and the last announces all: in one transaction, so that no
    /// node hears of outdated claims. Valkey has its replicas confirm each SETSLOT, which is worth more.
    /// </summary>
    public async Task<(SlotSet Slots, string Error)> TakeAsync(SlotSet slots, CancellationToken cancellationToken) =>
        slots.Count > 2 && !isTargetValkey && await TakeTogetherAsync(slots, cancellationToken)
            ? (SlotSet.Empty, "")
            : await AssignAsync(move.Target, slots, cancellationToken);

    async Task<bool> TakeTogetherAsync(SlotSet slots, CancellationToken cancellationToken)
    {
        // Unlike SETSLOT, the others would do it on a replica too.
        var replies = await AskAsync(move.Target, [Role, Multi], cancellationToken);
        if (replies[1].IsError)
        {
            return false;
        }

        if (!Role.Read(replies[0]).IsMaster)
        {
            await AskAsync(move.Target, [Exec], cancellationToken);
            return false;
        }

        var first = slots.NextSlot(0);
        var last = slots.NextSlot(first + 1);
        var silent = slots.Except(SlotSet.Of(first, last));
        replies = await AskAsync(
            move.Target,
            [
                ClusterCommands.SetSlotNode(first, move.Target.Id),
                ClusterCommands.DelSlotsRange(silent),
                ClusterCommands.AddSlotsRange(silent),

                // These change nothing. The archiver knows a move by one closing command for each slot (SlotAccount).
                .. Enumerable.Repeat(ClusterCommands.SetSlotStable(first), silent.Count - 1),
                ClusterCommands.SetSlotNode(last, move.Target.Id),
                Exec,
            ],
            cancellationToken);

        // Whatever it was: one by one, each slot says what is the matter with it.
        return replies[^1] is { IsError: false } executed && executed.Items.Length == replies.Count - 1 && !executed.Items.ToArray().Any(reply => reply.IsError);
    }

    /// <summary>
    /// Has the source agree, which ends the migration. Returns the slots that it refused, or without an error those of
    /// whose new owner it has not heard yet, which can wait for the next call. Told too early, Redis 7.0 takes older
    /// messages of the target for a sign that nobody claims the slots. It remembers that (owner_not_claiming_slot in
    /// cluster.c), and when it owns them again it loses them to any older claim. With slots that went to and fro under
    /// load, one run in eight lost a slot in this way.
    /// </summary>
    public async Task<(SlotSet Slots, string Error)> GiveAsync(SlotSet slots, CancellationToken cancellationToken)
    {
        var unheard = slots;
        for (var question = 0; question < MaxQuestions && !unheard.IsEmpty; question++)
        {
            var replies = await AskAsync(move.Source, [ClusterCommands.Nodes], cancellationToken);
            unheard = slots.Except(ClusterCommands.Nodes.Read(replies[0]).Find(move.Target.Id)?.Slots ?? SlotSet.Empty);
        }

        var refused = await AssignAsync(move.Source, slots.Except(unheard), cancellationToken);
        return (refused.Slots.Union(unheard), refused.Error);
    }

    async Task<(SlotSet Slots, string Error)> AssignAsync(SlotMoveEnd end, SlotSet slots, CancellationToken cancellationToken)
    {
        var replies = await AskAsync(end, [.. slots.Select(slot => ClusterCommands.SetSlotNode(slot, move.Target.Id))], cancellationToken);
        var refused = new SlotSetBuilder();
        var error = "";
        foreach (var (slot, reply) in slots.Zip(replies))
        {
            if (reply.IsError && !IsDoneAnyway(reply.ErrorText))
            {
                refused.Add(slot);
                error = reply.ErrorText;
            }
        }

        return (refused.Build(), error);
    }

    // The source may have given its last slot away by gossip and be a replica already (redis #9223).
    static bool IsDoneAnyway(string error) =>
        error.Contains("Please use SETSLOT only with masters", StringComparison.Ordinal)
        || error.Contains("Please use SETSLOT only with primaries", StringComparison.Ordinal);

    static Task<IReadOnlyList<RespValue>> AskAsync(SlotMoveEnd end, IReadOnlyList<RedisCommand> commands, CancellationToken cancellationToken) =>
        end.Session.ExecuteAsync(commands, AnswerWithin, cancellationToken);
}
