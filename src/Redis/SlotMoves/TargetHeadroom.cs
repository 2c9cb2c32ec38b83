namespace Slotwise.Redis.SlotMoves;

/// <summary>Keeps a tenth of the target's maxmemory free, because keys that it evicts are lost.</summary>
sealed class TargetHeadroom(SlotMove move, SlotMoveObstacles obstacles)
{
    /// <summary>
    /// The size in bytes above which a key may exceed <c>maxmemory-clients</c> on a small target server. A MIGRATE
    /// batch of smaller keys never exceeds this size.
    /// </summary>
    const long LargeKey = 4 << 20;

    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    static readonly RedisCommand<RedisInfo> Memory = ServerCommands.Info("memory");
    static readonly RedisCommand NoClientLimit = ServerCommands.ConfigSet("maxmemory-clients", "0");

    /// <summary>
    /// Disables <c>maxmemory-clients</c> on the target before a large key is migrated, as the limit also applies to the
    /// source's MIGRATE connection. The next reconcile restores a limit that the user set. A limit set by the
    /// operator's <c>MemoryGuard</c> returns at once, but it admits every key that fits into the target's memory.
    /// </summary>
    public async Task LiftClientLimitAsync(IReadOnlyList<ListedSlot> batches, CancellationToken cancellationToken)
    {
        if (batches.Any(batch => batch.Keys.Any(key => key.Bytes > LargeKey)))
        {
            await move.Target.Session.ExecuteAsync([NoClientLimit], ReplyTimeout, cancellationToken);
        }
    }

    /// <summary>
    /// Whether the next batch fits into the target's memory; if not, stops the migration. It is checked before each
    /// batch, as clients keep writing.
    /// </summary>
    public async Task<bool> FitsAsync(IReadOnlyList<ListedSlot> listed, CancellationToken cancellationToken)
    {
        if (listed.Count == 0 || move.AllowEviction)
        {
            return true;
        }

        var info = Memory.Read((await move.Target.Session.ExecuteAsync([Memory], ReplyTimeout, cancellationToken))[0]);
        var needed = listed.Sum(slot => slot.Bytes);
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
}
