namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Tracks the open slots of a shard in which a move may overwrite the target's keys. A key is on both sides after an
/// interrupted MIGRATE, or if the source's replica was promoted before it had replicated the key's removal.
/// </summary>
/// <remarks>
/// The source serves every key that it has, and no key can be created there while the slot is migrating. So clients use
/// its copy, and that is the same key as on the target, if the target started empty and the source has taken no write
/// without the migrating state. In other slots both copies stay, and the user decides.
/// </remarks>
public sealed class OpenedSlots
{
    readonly Lock _lock = new();
    bool _hasRecalled;

    /// <summary>The slots whose migration an operator has begun with an empty target, and not yet finished.</summary>
    public SlotSet Slots { get; private set; } = SlotSet.Empty;

    /// <summary>The keys of these slots that may be on both sides.</summary>
    public UnacknowledgedKeys Unacknowledged { get; } = new();

    /// <summary>Adds the slots that an earlier operator process has opened. Later calls do nothing.</summary>
    public void RecallOnce(Func<SlotSet> recorded)
    {
        if (!Interlocked.Exchange(ref _hasRecalled, true))
        {
            Add(recorded());
        }
    }

    /// <summary>
    /// Stops tracking slots whose migration is over, or whose source may have taken writes while not in the migrating
    /// state. Their keys on the target may then no longer be overwritten.
    /// </summary>
    public void Forget(SlotSet slots)
    {
        lock (_lock)
        {
            Slots = Slots.Except(slots);
        }

        Unacknowledged.Forget(key => slots.Contains(key.Slot));
    }

    /// <summary>Records slots whose migration is beginning and that have no keys on the target.</summary>
    internal void Add(SlotSet slots)
    {
        lock (_lock)
        {
            Slots = Slots.Union(slots);
        }
    }
}
