using Slotwise.Redis.Sizes;

namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// One round of key-by-key slot migration: for each group of slots, it sets IMPORTING and MIGRATING, sends the keys
/// with MIGRATE, and assigns the slots to the target.
/// </summary>
sealed class SetSlotRun
{
    /// <summary>
    /// The most keys in a group of slots that are migrated together. A larger slot is migrated alone.
    /// </summary>
    const int MaxGroupKeys = 10_000;

    // The most slots with keys that migrate together. Migrating slots cause ASK redirections, but every group makes all
    // servers rewrite their nodes.conf.
    const int MaxGroupSlots = 128;

    // A round of migration may take this multiple of its time budget to finish the slots that it has begun, so that few
    // stay half migrated between rounds.
    const int MaxTimeBudgets = 3;

    /// <summary>Valkey waits up to 2 s for its replicas to confirm a change.</summary>
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    readonly SlotMove _move;
    readonly SlotMoveState _state;
    readonly TimeProvider _time;
    readonly long _started;
    readonly SlotMoveObstacles _obstacles;
    readonly KeyListing _listing;
    readonly MoveHeadroom _headroom;
    readonly ReplicaConfirmation _replicas;
    readonly KeyTransfer _transfer;
    readonly SlotOwnership _ownership;
    SlotSet _moved;

    public SetSlotRun(SlotMove move, SlotMoveState state, RedisInfo source, TimeProvider time, long started)
    {
        _move = move;
        _state = state;
        _time = time;
        _started = started;
        _obstacles = new SlotMoveObstacles(state.Obstacles);
        _headroom = new MoveHeadroom(move, _obstacles, time);
        _replicas = new ReplicaConfirmation(move, _obstacles, time);
        _listing = new KeyListing(move, source, _headroom, _obstacles);
        _transfer = new KeyTransfer(move, _listing, _headroom, _replicas, _obstacles, time);
        _ownership = new SlotOwnership(move, state.IsTargetValkey);
        _moved = state.Moved;
    }

    public SlotMoveResult Result =>
        new(_moved, _transfer.Keys, _obstacles.All) { Bytes = _transfer.Bytes, Overwritten = _transfer.Overwritten };

    bool IsTimeUp => _obstacles.IsStopped || _time.GetElapsedTime(_started) >= _move.TimeBudget;

    /// <summary>Stops the round before it opens a slot, unless the target's replicas catch up.</summary>
    public Task AwaitReplicasAsync(CancellationToken cancellationToken) =>
        _replicas.AwaitAsync(SlotSet.Empty, bytes: 0, cancellationToken);

    /// <summary>Finishes the open slots. This runs first, because they cause redirections for clients.</summary>
    public async Task MoveOpenAsync(CancellationToken cancellationToken)
    {
        var counts = await CountAsync(_state.Open, cancellationToken);
        foreach (var group in Groups(counts))
        {
            if (IsTimeUp)
            {
                return;
            }

            await MoveGroupAsync(group, [], cancellationToken);
        }
    }

    public async Task MoveClosedAsync(int pipeline, CancellationToken cancellationToken)
    {
        for (var rest = _state.Closed; !rest.IsEmpty && !IsTimeUp;)
        {
            var chunk = rest.Take(pipeline);
            rest = rest.Except(chunk);
            var counts = await CountAsync(chunk, cancellationToken);
            foreach (var group in SplitOffFirstSlot(Groups(counts)))
            {
                if (IsTimeUp)
                {
                    return;
                }

                var nonEmpty = SlotSet.Of([.. group.Where(slot => counts.Find(count => count.Slot == slot).Keys > 0)]);
                var keys = counts.Where(count => nonEmpty.Contains(count.Slot)).Sum(count => count.Keys);
                var listed = await _listing.ReadAsync(nonEmpty, keys, cancellationToken);
                var possible = group.Except(_obstacles.Blocked);
                if (_headroom.FitsMaxMemory(listed))
                {
                    await MoveGroupAsync(possible, listed, cancellationToken);
                }
            }
        }
    }

    // Splits slots into groups to migrate together: first all empty slots, then groups of about equal work.
    static IEnumerable<SlotSet> Groups(List<(int Slot, long Keys)> counts)
    {
        var empty = SlotSet.Of([.. counts.Where(count => count.Keys == 0).Select(count => count.Slot)]);
        if (!empty.IsEmpty)
        {
            yield return empty;
        }

        var group = new SlotSetBuilder();
        var keys = 0L;
        var size = 0;
        foreach (var count in counts.Where(count => count.Keys > 0))
        {
            if (keys > 0 && (keys + count.Keys > MaxGroupKeys || size == MaxGroupSlots))
            {
                yield return group.Build();
                (keys, size) = (0, 0);
            }

            group.Add(count.Slot);
            keys += count.Keys;
            size++;
        }

        if (keys > 0)
        {
            yield return group.Build();
        }
    }

    // A target without slots gets one slot first, so its replica can be elected and later keys survive a failure.
    IEnumerable<SlotSet> SplitOffFirstSlot(IEnumerable<SlotSet> groups)
    {
        foreach (var group in groups)
        {
            if (_state.IsTargetVoter || !_moved.IsEmpty || group.Count == 1)
            {
                yield return group;
                continue;
            }

            var first = group.Take(1);
            yield return first;
            yield return group.Except(first);
        }
    }

    async Task<List<(int Slot, long Keys)>> CountAsync(SlotSet slots, CancellationToken cancellationToken)
    {
        var commands = slots.Select(ClusterCommands.CountKeysInSlot).ToList();
        var replies = await _move.Source.Session.ExecuteAsync(commands, ReplyTimeout, cancellationToken);
        return [.. slots.Select((slot, index) => (slot, commands[index].Read(replies[index])))];
    }

    // Migrates a group of slots from SETSLOT IMPORTING to SETSLOT NODE. Its SETSLOT commands must fit into one
    // pipeline. "listed" has the keys that were listed beforehand, which are sent first.
    async Task MoveGroupAsync(SlotSet group, IReadOnlyList<ListedSlot> listed, CancellationToken cancellationToken)
    {
        var open = await ImportAsync(group, cancellationToken);
        var (opened, nonEmpty) = await MigrateAsync(open, cancellationToken);

        // Keys of a slot that is not marked on both sides must stay, as no redirection would lead clients to them.
        await _transfer.SendAsync(
            nonEmpty,
            [.. listed.Where(slot => nonEmpty.Contains(slot.Slot))],
            () => _time.GetElapsedTime(_started) >= _move.TimeBudget * MaxTimeBudgets,
            cancellationToken);
        await FinishAsync(opened.Except(_transfer.Unfinished), cancellationToken);
    }

    // Sets the slots to IMPORTING on the target. Returns those for which the target now accepts keys.
    async Task<SlotSet> ImportAsync(SlotSet group, CancellationToken cancellationToken)
    {
        var slots = SlotSet.Of([.. group.Where(slot => !_state.IsOwnedByTarget(slot))]);
        var unknown = slots.Intersect(_state.UnknownToTarget);
        if (!unknown.IsEmpty)
        {
            await _move.Target.Session.ExecuteAsync(
                [.. unknown.Select(slot => ClusterCommands.SetSlotNode(slot, _move.Source.Id))],
                ReplyTimeout,
                cancellationToken);
        }

        var set = SlotSet.Of([.. slots.Where(slot => !_state.IsImporting(slot))]);
        var (accepted, emptySlots) = await SetAndCountAsync(
            _move.Target,
            slots,
            set,
            slot => ClusterCommands.SetSlotImporting(slot, _move.Source.Id),
            cancellationToken);

        // Track the slots that were not being migrated and are empty on the target. Every key that arrives there comes
        // from the source or through its redirections, so it may be overwritten after an interrupted MIGRATE.
        _move.Opened.Forget(SlotSet.Of([.. group.Where(slot => !_state.IsMigrating(slot))]));
        _move.Opened.Add(emptySlots.Intersect(_state.Closed));
        return group.Except(slots).Union(accepted);
    }

    // Sets the slots to MIGRATING on the source, and returns those accepted and those of them with keys. From now on
    // the source redirects clients to the target for missing keys, so no key can be created on it.
    async Task<(SlotSet Opened, SlotSet NonEmpty)> MigrateAsync(SlotSet slots, CancellationToken cancellationToken)
    {
        var set = SlotSet.Of([.. slots.Where(slot => !_state.IsMigrating(slot))]);
        var (accepted, emptySlots) = await SetAndCountAsync(
            _move.Source,
            slots,
            set,
            slot => ClusterCommands.SetSlotMigrating(slot, _move.Target.Id),
            cancellationToken);
        return (accepted, accepted.Except(emptySlots));
    }

    // Sends SETSLOT for the slots in toSet, and COUNTKEYSINSLOT for all. Returns the slots without an error, and those
    // of them that have no keys.
    async Task<(SlotSet Accepted, SlotSet Empty)> SetAndCountAsync(
        SlotMoveSide side,
        SlotSet slots,
        SlotSet toSet,
        Func<int, RedisCommand> set,
        CancellationToken cancellationToken)
    {
        var commands = new List<RedisCommand>();
        foreach (var slot in slots)
        {
            if (toSet.Contains(slot))
            {
                commands.Add(set(slot));
            }

            commands.Add(ClusterCommands.CountKeysInSlot(slot));
        }

        var replies = await side.Session.ExecuteAsync(commands, ReplyTimeout, cancellationToken);
        var refused = new SlotSetBuilder();
        var empty = new SlotSetBuilder();
        var text = "";
        var next = 0;
        foreach (var slot in slots)
        {
            if (toSet.Contains(slot) && replies[next++] is { IsError: true } error)
            {
                refused.Add(slot);
                text = error.ErrorText;
            }

            if (Replies.Integer(replies[next++].ThrowIfError()) == 0)
            {
                empty.Add(slot);
            }
        }

        var rejected = BlockRefused(refused.Build(), side, text);
        return (slots.Except(rejected), empty.Build().Except(rejected));
    }

    // The target takes ownership, which raises its epoch and is broadcast at once. Then the source confirms.
    async Task FinishAsync(SlotSet slots, CancellationToken cancellationToken)
    {
        var toTake = SlotSet.Of([.. slots.Where(slot => !_state.IsOwnedByTarget(slot))]);
        if (!toTake.IsEmpty && await _ownership.RecheckAsync(toTake, cancellationToken) is { } change)
        {
            _obstacles.Stop(new SlotMoveObstacle(SlotMoveObstacleKind.NotReady, slots, change));
            return;
        }

        var refused = await _ownership.AssignOnTargetAsync(toTake, cancellationToken);
        var taken = slots.Except(BlockRefused(refused.Slots, _move.Target, refused.Error));
        _move.Opened.Forget(taken);
        refused = await _ownership.AssignOnSourceAsync(taken, cancellationToken);
        _moved = _moved.Union(taken.Except(BlockRefused(refused.Slots, _move.Source, refused.Error)));
    }

    SlotSet BlockRefused(SlotSet slots, SlotMoveSide side, string error)
    {
        if (error.Length > 0)
        {
            var kind = error.StartsWith("NOPERM", StringComparison.Ordinal) ? SlotMoveObstacleKind.NoPermission : SlotMoveObstacleKind.Refused;
            _obstacles.Block(
                new SlotMoveObstacle(
                    kind,
                    slots,
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{side.Session.Endpoint} refused to set the state of {Plural.Of(slots.Count, "slot")} from "
                        + $"{slots.NextSlot(0)} on: {error}")));
        }

        return slots;
    }
}
