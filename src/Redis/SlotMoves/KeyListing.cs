using Slotwise.Redis.Sizes;

namespace Slotwise.Redis.SlotMoves;

/// <summary>Lists keys with their sizes, which decide the batches and whether a slot can move at all.</summary>
/// <param name="source">The source's INFO, with the section server.</param>
sealed class KeyListing(SlotMove move, RedisInfo source, MoveHeadroom headroom, SlotMoveObstacles obstacles)
{
    /// <summary>The keys listed per slot at a time. A larger slot is sent in several rounds.</summary>
    const int MaxKeys = 5000;

    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Lists the slots' keys, omitting empty slots and those that a large key blocks. An expired key is listed with the
    /// size 0, as only MIGRATE removes it from a migrating slot.
    /// </summary>
    /// <param name="expected">About how many keys the slots have.</param>
    public async Task<IReadOnlyList<ListedSlot>> ReadAsync(
        SlotSet slots, long expected, CancellationToken cancellationToken)
    {
        if (slots.IsEmpty)
        {
            return [];
        }

        await headroom.BeginListingAsync(cancellationToken);
        var sizer = new KeySizer(
            commands => move.Source.Session.ExecuteAsync(commands, ReplyTimeout, cancellationToken), source);
        var listed = await sizer.ListAsync(slots, MaxKeys, expected);
        return listed.FindAll(slot => headroom.Admits(slot) && !WouldStall(slot));
    }

    bool WouldStall(ListedSlot slot)
    {
        var largest = slot.Keys.Max(key => key.Bytes);
        var stall = MigratePace.ExpectedStall(largest);
        if (stall <= move.MaxStall && (move.Senders == 1 || largest <= SlotSize.LargeKey))
        {
            return false;
        }

        obstacles.Block(new SlotMoveObstacle(
            SlotMoveObstacleKind.LargeKey,
            SlotSet.Of(slot.Slot),
            string.Create(
                CultureInfo.InvariantCulture,
                $"slot {slot.Slot} has a key of {ByteText.Of(largest)}, which would block "
                + $"{move.Source.Session.Endpoint} and {move.Target.Session.Endpoint} "
                + $"for about {stall.TotalSeconds:0.#} s"))
        {
            Stall = stall,
        });
        return true;
    }
}
