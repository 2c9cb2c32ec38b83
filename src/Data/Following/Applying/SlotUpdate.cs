using Slotwise.Data.Following.Translating;

namespace Slotwise.Data.Following.Applying;

/// <summary>The changes to one slot's keys and its next mark (replication position), applied atomically.</summary>
readonly record struct SlotUpdate(
    int Slot, SlotMark Next, IEnumerable<Change> Changes, SlotReset Reset = SlotReset.None);

/// <summary>The cleanup that runs before the changes of a <see cref="SlotUpdate"/>.</summary>
enum SlotReset
{
    None,

    /// <summary>Deletes the slot's re-read queue and its record of keys with TTLs.</summary>
    ClearBookkeeping,

    /// <summary>
    /// Like <see cref="ClearBookkeeping"/>, then queues all the slot's keys in the target to be re-read from the
    /// source.
    /// </summary>
    RereadAllKeys,
}
