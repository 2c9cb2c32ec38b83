namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// The open slots of one shard whose keys count against the target's copies, which a broken transfer has left. The
/// servers cannot tell that. Without this memory both copies stay, and the user decides.
/// </summary>
/// <remarks>
/// The source answers for every key that it has, and no key can appear there while the slot has its mark. So its copy
/// is the true one if the target began empty, and the source has neither lost the mark nor gone back in time.
/// </remarks>
public sealed class BrokenTransfers
{
    readonly Lock _lock = new();
    SlotSet _broken = SlotSet.Empty;
    string? _history;
    long _offset;

    /// <summary>The slots that this process has opened, and has not closed yet.</summary>
    public SlotSet Opened { get; private set; } = SlotSet.Empty;

    /// <summary>For slots that are closed, or whose owner may have taken writes without its mark.</summary>
    public void Forget(SlotSet slots)
    {
        lock (_lock)
        {
            (Opened, _broken) = (Opened.Except(slots), _broken.Except(slots));
        }
    }

    internal bool Contains(int slot) => _broken.Contains(slot);

    /// <summary>For slots that are being opened, and have no key at the target.</summary>
    internal void Open(SlotSet slots)
    {
        lock (_lock)
        {
            Opened = Opened.Union(slots);
        }
    }

    internal void Break(SlotSet slots)
    {
        lock (_lock)
        {
            _broken = _broken.Union(slots.Intersect(Opened));
        }
    }

    /// <summary>
    /// A promoted replica inherits the slots only if it has seen every confirmed key leave. Of the keys that were under
    /// way it can lack the last writes, as after any failover.
    /// </summary>
    internal void Observe(RedisInfo source)
    {
        if (source.ReplicationId != _history
            && (source.FormerReplicationId != _history || source.FormerReplicationEnd <= _offset))
        {
            Forget(SlotSet.Full);
        }

        (_history, _offset) = (source.ReplicationId, source.MasterOffset);
    }
}
