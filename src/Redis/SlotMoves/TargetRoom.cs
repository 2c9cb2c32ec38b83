namespace Slotwise.Redis.SlotMoves;

/// <summary>Keeps a tenth of the target's memory free: what it evicts to make room is lost.</summary>
sealed class TargetRoom(SlotMove move, SlotMoveObstacles obstacles)
{
    /// <summary>Batches of smaller keys have this size at most, which fits the limit of the smallest server.</summary>
    const long LargeKey = 4 << 20;

    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);
    static readonly RedisCommand<RedisInfo> Memory = ServerCommands.Info("memory");
    static readonly RedisCommand NoClientLimit = ServerCommands.ConfigSet("maxmemory-clients", "0");

    /// <summary>
    /// The target takes the source for a client, and MIGRATE cannot exempt itself from <c>maxmemory-clients</c>. So a
    /// large key needs that limit lifted. The next reconcile sets a user's limit again. The memory guard sets its own
    /// at once, which admits every key that the target has the memory for.
    /// </summary>
    public async Task AdmitAsync(IReadOnlyList<ListedSlot> batches, CancellationToken cancellationToken)
    {
        if (batches.Any(batch => batch.Keys.Any(key => key.Bytes > LargeKey)))
        {
            await move.Target.Session.ExecuteAsync([NoClientLimit], AnswerWithin, cancellationToken);
        }
    }

    /// <summary>Asked before each batch, since clients write meanwhile; stops the move if there is no room.</summary>
    public async Task<bool> HoldsAsync(IReadOnlyList<ListedSlot> listed, CancellationToken cancellationToken)
    {
        if (listed.Count == 0 || move.AllowEviction)
        {
            return true;
        }

        var info = Memory.Read((await move.Target.Session.ExecuteAsync([Memory], AnswerWithin, cancellationToken))[0]);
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
