namespace Slotwise.Data.History.Archiving;

/// <summary>Records the offset and slot of recent writes that may have changed several keys atomically.</summary>
sealed class MultiKeyWrites
{
    public const int Capacity = 16_384;

    readonly Queue<(long Offset, int Slot)> _writes = [];
    readonly Lock _lock = new();
    long _knownAfter = long.MaxValue;

    public void BeginAt(long offset)
    {
        lock (_lock)
        {
            _writes.Clear();
            _knownAfter = offset;
        }
    }

    public void Add(long offset, int slot)
    {
        lock (_lock)
        {
            if (_writes.Count == Capacity)
            {
                _knownAfter = _writes.Dequeue().Offset;
            }

            _writes.Enqueue((offset, slot));
        }
    }

    /// <summary>
    /// Whether the slots are known to have had no atomic multi-key write between two offsets of the replication stream,
    /// both already received.
    /// </summary>
    public bool HasNone(SlotSet slots, long after, long until)
    {
        lock (_lock)
        {
            return after == until || (after >= _knownAfter
                && !_writes.Any(write => write.Offset > after && write.Offset <= until && slots.Contains(write.Slot)));
        }
    }
}
