namespace Slotwise.Redis.SlotMoves;

/// <summary>Sends the keys of open slots in batches that hold neither server up for long.</summary>
sealed class KeyTransfer(SlotMove move, KeyListing listing, TargetRoom room, SlotMoveObstacles obstacles, TimeProvider time)
{
    /// <summary>Failures to reach the target before the rest is left for the next call.</summary>
    const int MaxBreaks = 3;

    /// <summary>Commands in one write, one for each slot.</summary>
    const int MaxCommands = 8;

    /// <summary>What a healthy target under load may need.</summary>
    static readonly TimeSpan LeastTimeout = TimeSpan.FromMilliseconds(200);

    static readonly TimeSpan MostTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The target's error comes within the source's.</summary>
    static readonly string[] MissingRights = ["NOPERM ", "WRONGPASS ", "NOAUTH "];

    static readonly RedisCommand<RedisInfo> History = ServerCommands.Info("replication");

    readonly MigratePace _pace = new();
    readonly KeyCopies _copies = new(move);
    int _breaks;

    public long Keys { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>Slots of the last <see cref="SendAsync"/> that may still have keys at the source.</summary>
    public SlotSet Unfinished { get; private set; } = SlotSet.Empty;

    /// <summary>Sends the keys of open slots, the listed ones first, until none is left or it is late.</summary>
    public async Task SendAsync(SlotSet slots, IReadOnlyList<ListedSlot> listed, Func<bool> isLate, CancellationToken cancellationToken)
    {
        Unfinished = slots;
        do
        {
            foreach (var batches in Writes(listed))
            {
                await MigrateAsync(batches, cancellationToken);
                if (obstacles.IsStopped)
                {
                    return;
                }
            }

            // No key can appear in the slots any more, so one that has none now is done.
            listed = await listing.ReadAsync(Unfinished.Except(obstacles.Blocked), expected: 0, cancellationToken);
            Unfinished = Unfinished.Intersect(obstacles.Blocked.Union(SlotSet.Of([.. listed.Select(slot => slot.Slot)])));
        }
        while (!Unfinished.IsSubsetOf(obstacles.Blocked) && !isLate() && await room.HoldsAsync(listed, cancellationToken));
    }

    // Batches of one slot each, together as much as may be under way at a time.
    IEnumerable<List<ListedSlot>> Writes(IReadOnlyList<ListedSlot> listed)
    {
        var write = new List<ListedSlot>();
        var weight = 0L;
        foreach (var slot in listed)
        {
            var batch = new List<SizedKey>();
            foreach (var key in slot.Keys)
            {
                if (weight > 0 && (weight + MigratePace.Weigh(key) > _pace.Window || write.Count == MaxCommands))
                {
                    AddBatch(slot.Slot, ref batch);
                    yield return write;
                    write = [];
                    weight = 0;
                }

                batch.Add(key);
                weight += MigratePace.Weigh(key);
            }

            AddBatch(slot.Slot, ref batch);
        }

        if (write.Count > 0)
        {
            yield return write;
        }

        void AddBatch(int slot, ref List<SizedKey> batch)
        {
            if (batch.Count > 0)
            {
                write.Add(new ListedSlot(slot, batch));
                batch = [];
            }
        }
    }

    async Task MigrateAsync(List<ListedSlot> batches, CancellationToken cancellationToken)
    {
        await room.AdmitAsync(batches, cancellationToken);
        var started = time.GetTimestamp();
        var replies = await TransferAsync(batches, isReplacing: false, cancellationToken);
        _pace.Learn(batches.Sum(batch => batch.Keys.Sum(MigratePace.Weigh)), time.GetElapsedTime(started));
        for (var index = 0; index < batches.Count; index++)
        {
            if (replies[index].ErrorText.Contains("BUSYKEY ", StringComparison.Ordinal))
            {
                await ReplaceAsync(batches[index], cancellationToken);
            }
            else
            {
                Note(batches[index], replies[index]);
            }
        }
    }

    // The target has copies, which a broken transfer left behind. Equal ones are replaced. Others only if the source
    // is known to have the true values.
    async Task ReplaceAsync(ListedSlot batch, CancellationToken cancellationToken)
    {
        if (!move.Broken.Contains(batch.Slot))
        {
            var (same, different) = await _copies.CompareAsync(batch.Keys, cancellationToken);
            if (different.Count > 0)
            {
                obstacles.Block(new SlotMoveObstacle(
                    SlotMoveObstacleKind.KeyConflict,
                    SlotSet.Of(batch.Slot),
                    string.Create(CultureInfo.InvariantCulture, $"slot {batch.Slot} stays open: {different.Count} of its keys have other values at {move.Target.Session.Endpoint} than at {move.Source.Session.Endpoint}, which answers for them; compare them (CLUSTER GETKEYSINSLOT {batch.Slot} lists the keys) and delete what is not wanted")));
            }

            batch = batch with { Keys = same };
        }

        if (batch.Keys.Count > 0)
        {
            Note(batch, (await TransferAsync([batch], isReplacing: true, cancellationToken))[0]);
        }
    }

    async Task<IReadOnlyList<RespValue>> TransferAsync(
        List<ListedSlot> batches, bool isReplacing, CancellationToken cancellationToken)
    {
        var timeout = Timeout(batches);
        try
        {
            var replies = await move.Source.Session.ExecuteAsync(
                [.. batches.Select(batch => Migrate(batch, timeout, isReplacing)), History],
                timeout * batches.Count * 4,
                cancellationToken);
            move.Broken.Observe(History.Read(replies[^1]));
            return replies;
        }
        catch
        {
            move.Broken.Break(SlotSet.Of([.. batches.Select(batch => batch.Slot)]));
            throw;
        }
    }

    RedisCommand Migrate(ListedSlot batch, TimeSpan timeout, bool isReplacing) =>
        ServerCommands.Migrate(move.Target.Session.Endpoint, timeout, isReplacing, move.Credentials, batch.Keys.Select(key => key.Name));

    // The limit for each answer of the target. While it hangs, the source stands still that long for each command under
    // way; together that must stay below what makes other nodes suspect it.
    TimeSpan Timeout(List<ListedSlot> batches)
    {
        var share = move.MaxStall / batches.Count;
        var patience = share < LeastTimeout ? LeastTimeout : share > MostTimeout ? MostTimeout : share;
        return patience + (batches.Max(batch => batch.Keys.Max(key => MigratePace.ExpectedStall(key.Bytes))) * 4);
    }

    void Note(ListedSlot batch, RespValue reply)
    {
        if (!reply.IsError)
        {
            Keys += batch.Keys.Count;
            Bytes += batch.Keys.Sum(key => key.Bytes);
            return;
        }

        var error = reply.ErrorText;
        var slots = SlotSet.Of(batch.Slot);
        var what = $"{move.Source.Session.Endpoint} could not send slot {batch.Slot} to {move.Target.Session.Endpoint}: {error}";
        if (error.StartsWith("IOERR", StringComparison.Ordinal) || error.Contains("BUSYKEY ", StringComparison.Ordinal))
        {
            // What was not acknowledged is still at the source and is sent again.
            move.Broken.Break(slots);
            if (++_breaks >= MaxBreaks)
            {
                obstacles.Stop(new SlotMoveObstacle(SlotMoveObstacleKind.Refused, slots, what));
            }
        }
        else if (error.Contains("OOM ", StringComparison.Ordinal))
        {
            obstacles.Stop(new SlotMoveObstacle(SlotMoveObstacleKind.NoMemory, slots, what));
        }
        else if (MissingRights.Any(code => error.Contains(code, StringComparison.Ordinal)))
        {
            obstacles.Stop(new SlotMoveObstacle(SlotMoveObstacleKind.NoPermission, slots, what));
        }
        else
        {
            obstacles.Block(new SlotMoveObstacle(SlotMoveObstacleKind.Refused, slots, what));
        }
    }
}
