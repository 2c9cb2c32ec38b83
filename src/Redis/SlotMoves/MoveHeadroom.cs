using Slotwise.Redis.Sizes;

namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Checks the servers' memory during one round of a key-by-key move. No container may be exhausted (see
/// <see cref="MoveMemory"/>), and a tenth of the target's maxmemory stays free, because keys that it evicts are lost.
/// </summary>
sealed class MoveHeadroom(SlotMove move, SlotMoveObstacles obstacles, TimeProvider time)
{
    /// <summary>Smaller keys fit into the least headroom that a container is assumed to have.</summary>
    const long MinCheckedKey = 128 << 10;

    /// <summary>How long a reading of the servers' memory is used for batches of small keys.</summary>
    static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(25);

    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1.5);
    static readonly RedisCommand<RedisInfo> Memory = ServerCommands.Info("memory", "persistence", "clients");
    static readonly RedisCommand Purge = new("MEMORY", "PURGE");

    /// <summary>The source and the target come first.</summary>
    readonly (SlotMoveSide Side, MoveRole Role)[] _servers =
    [
        (move.Source, MoveRole.Source),
        (move.Target, MoveRole.Target),
        .. move.TargetReplicas.Where(one => one.MemoryLimit > 0).Select(one => (one, MoveRole.TargetReplica)),
    ];

    RedisInfo[] _infos = [];
    List<MoveParty> _parties = [];

    /// <summary>When memory was last read; null if that was before the keys were measured.</summary>
    long? _readAt;

    /// <summary>The bytes that the source's keys would use, had no client written since they were measured.</summary>
    long _expected;

    /// <summary>By how much any key of the source may have grown since it was measured.</summary>
    long _growth;

    /// <summary>Reads the servers' memory, before keys are measured.</summary>
    public async Task BeginListingAsync(CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken);
        (_expected, _growth, _readAt) = (_infos[0].KeyMemory, 0, null);
    }

    public void RecordSent(long bytes) => _expected -= bytes;

    /// <summary>Whether every key of the slot can ever move; if not, blocks the slot.</summary>
    public bool Admits(ListedSlot slot)
    {
        var reason = (
            from key in slot.Keys
            where key.Bytes > MinCheckedKey
            orderby key.Bytes descending
            let message = key.Bytes > move.KeyLimit?.Bytes
                ? $"{key}, and {move.KeyLimit.Reason}"
                : MoveMemory.FindShortage(PartiesBy(use => use.SteadyState), key, isJob: false)?.ToString()
            where message is not null
            select new SlotMoveObstacle(SlotMoveObstacleKind.KeyNeedsMemory, SlotSet.Of(slot.Slot), message)
            {
                Key = key,
            }).FirstOrDefault();
        if (reason is not null)
        {
            obstacles.Block(reason);
        }

        return reason is null;
    }

    /// <summary>Whether the listed keys fit into the target's maxmemory; if not, stops the migration.</summary>
    public bool FitsMaxMemory(IReadOnlyList<ListedSlot> listed)
    {
        if (listed.Count == 0 || move.AllowEviction)
        {
            return true;
        }

        var (info, needed) = (_infos[1], listed.Sum(slot => slot.Bytes));
        if (info.MaxMemory == 0 || info.UsedMemory + (needed * move.Senders) <= info.MaxMemory / 10 * 9)
        {
            return true;
        }

        var slots = SlotSet.Of([.. listed.Select(slot => slot.Slot)]);
        obstacles.Stop(new SlotMoveObstacle(
            SlotMoveObstacleKind.NoMemory,
            slots,
            string.Create(
                CultureInfo.InvariantCulture,
                $"{Plural.Of(slots.Count, "slot")} from {slots.NextSlot(0)} on would need {ByteText.Of(needed)} at "
                + $"{move.Target.Session.Endpoint}, which uses {ByteText.Of(info.UsedMemory)} of its maxmemory "
                + $"{ByteText.Of(info.MaxMemory)}, of which a tenth is kept free")));
        return false;
    }

    /// <summary>
    /// Whether a pipeline can be sent right now; if not, stops the round, so that the next one measures again. All
    /// that the source has gained since the keys were measured is assumed to be in one of these keys.
    /// </summary>
    public async Task<bool> FitsNowAsync(IReadOnlyList<ListedSlot> batches, CancellationToken cancellationToken)
    {
        if (_parties.Count == 0)
        {
            return true;
        }

        var all = batches is [{ Keys: [var only] }]
            ? only
            : new SizedKey(batches[0].Keys[0].Name, batches.Sum(batch => batch.Bytes));
        if (all.Bytes > SlotSize.LargeKey || _readAt is not { } at || time.GetElapsedTime(at) > MaxAge)
        {
            await ReadAsync(cancellationToken);
        }

        if (FindShortage(_parties) is null)
        {
            return true;
        }

        // Pages that earlier keys have freed count against the container until the allocator returns them.
        await Task.WhenAll(_servers.Select(one => SendAsync(one.Side, Purge, cancellationToken)));
        await ReadAsync(cancellationToken);
        if (FindShortage(PartiesBy(use => use.Info.UsedMemory + use.Overhead)) is not { } shortage)
        {
            return true;
        }

        obstacles.Stop(new SlotMoveObstacle(
            SlotMoveObstacleKind.Postponed,
            SlotSet.Of(batches[0].Slot),
            $"{shortage.Party.Name} has too little free memory for the keys of slot {batches[0].Slot} right now"));
        return false;

        MoveShortage? FindShortage(List<MoveParty> parties) =>
            MoveMemory.FindShortage(parties, all with { Bytes = all.Bytes + _growth }, isJob: false);
    }

    async Task ReadAsync(CancellationToken cancellationToken)
    {
        var replies = await Task.WhenAll(_servers.Select(one => SendAsync(one.Side, Memory, cancellationToken)));
        (_infos, _readAt) = (Array.ConvertAll(replies, Memory.Read), time.GetTimestamp());
        _parties = PartiesBy(use => use.Info.UsedMemory + use.Overhead + use.Releasable);
        _growth = Math.Max(0, _infos[0].KeyMemory - _expected);
    }

    List<MoveParty> PartiesBy(Func<MemoryUse, long> measure) =>
    [
        .. from server in _servers.Zip(_infos)
           let side = server.First.Side
           where side.MemoryLimit > 0
           let info = server.Second
           let used = measure(new MemoryUse(info, Sockets: 0)) + info.CopyOnWriteMemory
           select new MoveParty(side.Name, server.First.Role, new(used, side.MemoryLimit!.Value), info.IsAofEnabled),
    ];

    static async Task<RespValue> SendAsync(SlotMoveSide side, RedisCommand command, CancellationToken token) =>
        (await side.Session.ExecuteAsync([command], ReplyTimeout, token))[0];
}
