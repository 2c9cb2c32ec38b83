namespace Slotwise.Redis.SlotMoves;

/// <summary>Ends a migration: assigns MIGRATING/IMPORTING slots, now empty at the source, to the target.</summary>
sealed class SlotOwnership(SlotMove move, bool isTargetValkey)
{
    // The most times that a migration's source is polled until it has learned the slots' new owner by gossip. It takes
    // one or two polls, or a hundred on an overloaded machine.
    const int MaxPolls = 300;

    /// <summary>Valkey waits up to 2 s for its replicas to confirm a change.</summary>
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    static readonly RedisCommand Multi = new("MULTI");
    static readonly RedisCommand Exec = new("EXEC");
    static readonly RedisCommand<RedisInfo> Role = ServerCommands.Info("replication");

    /// <summary>
    /// Returns why the slots must no longer be assigned to the target, or null. A source that has become a replica
    /// reports them as empty while clients write to the new master. If the operator was suspended for minutes, the
    /// slots may belong to a third server, which would delete their keys.
    /// </summary>
    public async Task<string?> RecheckAsync(SlotSet slots, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(
            SendAsync(move.Source, [ClusterCommands.Nodes], cancellationToken),
            SendAsync(move.Target, [ClusterCommands.Nodes], cancellationToken));
        var source = ClusterCommands.Nodes.Read(answers[0][0]).Myself;
        var target = ClusterCommands.Nodes.Read(answers[1][0]).Myself;
        var sourceOwnsAll = source is { IsMaster: true } && slots.IsSubsetOf(source.Slots);
        if (!sourceOwnsAll)
        {
            return $"{move.Source.Session.Endpoint} does not own slots {slots} any more";
        }

        var targetImportsAll = target is { IsMaster: true } && slots.IsSubsetOf(ImportedFromSource(target));
        return targetImportsAll ? null : $"{move.Target.Session.Endpoint} does not import slots {slots} any more";

        SlotSet ImportedFromSource(ClusterNode node) =>
            SlotSet.Of([.. node.Importing.Where(open => open.Peer == move.Source.Id).Select(open => open.Slot)]);
    }

    /// <summary>
    /// Makes the target the owner, and returns the slots that it rejected. Each SETSLOT NODE is broadcast, which costs
    /// every server 20 microseconds: 4 s of CPU time for 4096 slots and 50 servers. So one transaction raises the epoch
    /// and adds the slots without a broadcast for each, which also keeps outdated claims from spreading. The last slot
    /// announces all. If the transaction fails, the slots are assigned one by one, so that each gets its own error.
    /// </summary>
    /// <remarks>
    /// Valkey's replicas execute SETSLOT NODE before their master. If they get its gossip meanwhile, and it then fails,
    /// they return the slot to the source and delete its keys. So that command must be rare, and never run in parallel.
    /// </remarks>
    public async Task<(SlotSet Slots, string Error)> AssignOnTargetAsync(
        SlotSet slots, CancellationToken cancellationToken)
    {
        if (isTargetValkey && slots.Count > 1)
        {
            // SETSLOT waits for the replicas, which it cannot do in a transaction.
            var (last, unannounced) = (slots.Take(1), slots.Except(slots.Take(1)));
            var isTaken = await TransactAsync([ClusterCommands.BumpEpoch, .. Claim(unannounced)], cancellationToken);
            return await AssignAsync(move.Target, isTaken ? last : slots, cancellationToken);
        }

        return !isTargetValkey && slots.Count > 2 && await TransactAsync(AssignOnRedis(slots), cancellationToken)
            ? (SlotSet.Empty, "")
            : await AssignAsync(move.Target, slots, cancellationToken);
    }

    static RedisCommand[] Claim(SlotSet slots) =>
        [ClusterCommands.DelSlotsRange(slots), ClusterCommands.AddSlotsRange(slots)];

    RedisCommand[] AssignOnRedis(SlotSet slots)
    {
        var first = slots.NextSlot(0);
        var last = slots.NextSlot(first + 1);
        var unannounced = slots.Except(SlotSet.Of(first, last));
        return
        [
            ClusterCommands.SetSlotNode(first, move.Target.Id),
            .. Claim(unannounced),

            // These are no-ops. The archiver (SlotAccount) counts CLUSTER SETSLOT calls to detect migrations, and
            // expects a final one for each slot.
            .. Enumerable.Repeat(ClusterCommands.SetSlotStable(first), unannounced.Count - 1),
            ClusterCommands.SetSlotNode(last, move.Target.Id),
        ];
    }

    /// <summary>Runs commands on the target in a transaction, and returns whether all have succeeded.</summary>
    async Task<bool> TransactAsync(RedisCommand[] commands, CancellationToken cancellationToken)
    {
        // Check the role: unlike SETSLOT, DELSLOTSRANGE and ADDSLOTSRANGE also succeed on a replica.
        var replies = await SendAsync(move.Target, [Role, Multi], cancellationToken);
        if (replies[1].IsError)
        {
            return false;
        }

        if (!Role.Read(replies[0]).IsMaster)
        {
            await SendAsync(move.Target, [Exec], cancellationToken);
            return false;
        }

        replies = await SendAsync(move.Target, [.. commands, Exec], cancellationToken);
        return replies[^1] is { IsError: false } executed
            && executed.Items.Length == commands.Length
            && !executed.Items.ToArray().Any(reply => reply.IsError);
    }

    /// <summary>
    /// Completes the migration on the source. Returns the slots that it rejected and, without an error, those whose new
    /// owner it has not learned by gossip yet; these wait for the next call. If SETSLOT NODE comes too early, Redis 7.0
    /// concludes from the target's older messages that the slots are unclaimed. It remembers that
    /// (owner_not_claiming_slot in cluster.c), and when it owns them again it loses them to any older claim. With slots
    /// moving back and forth under load, one run in eight lost a slot in this way.
    /// </summary>
    public async Task<(SlotSet Slots, string Error)> AssignOnSourceAsync(
        SlotSet slots, CancellationToken cancellationToken)
    {
        var unconfirmed = slots;
        for (var poll = 0; poll < MaxPolls && !unconfirmed.IsEmpty; poll++)
        {
            var replies = await SendAsync(move.Source, [ClusterCommands.Nodes], cancellationToken);
            unconfirmed = slots.Except(
                ClusterCommands.Nodes.Read(replies[0]).Find(move.Target.Id)?.Slots ?? SlotSet.Empty);
        }

        var refused = await AssignAsync(move.Source, slots.Except(unconfirmed), cancellationToken);
        return (refused.Slots.Union(unconfirmed), refused.Error);
    }

    async Task<(SlotSet Slots, string Error)> AssignAsync(
        SlotMoveSide side, SlotSet slots, CancellationToken cancellationToken)
    {
        var replies = await SendAsync(
            side, [.. slots.Select(slot => ClusterCommands.SetSlotNode(slot, move.Target.Id))], cancellationToken);
        var refused = new SlotSetBuilder();
        var error = "";
        foreach (var (slot, reply) in slots.Zip(replies))
        {
            if (reply.IsError && !IsAlreadyReplica(reply.ErrorText))
            {
                refused.Add(slot);
                error = reply.ErrorText;
            }
        }

        return (refused.Build(), error);
    }

    // Whether SETSLOT failed because the server is a replica. A migration's source becomes one when it learns by gossip
    // that it has lost its last slot (redis #9223).
    static bool IsAlreadyReplica(string error) =>
        error.Contains("Please use SETSLOT only with masters", StringComparison.Ordinal)
        || error.Contains("Please use SETSLOT only with primaries", StringComparison.Ordinal);

    static Task<IReadOnlyList<RespValue>> SendAsync(
        SlotMoveSide side, IReadOnlyList<RedisCommand> commands, CancellationToken cancellationToken) =>
        side.Session.ExecuteAsync(commands, ReplyTimeout, cancellationToken);
}
