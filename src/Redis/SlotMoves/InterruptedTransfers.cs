namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Tracks a shard's open slots in which an interrupted MIGRATE may have left stale copies on the target, which may be
/// overwritten. Servers cannot report this. If this state is lost, both copies stay and the user decides.
/// </summary>
/// <remarks>
/// The source serves every key that it has, and no key can be created there while the slot is migrating. So its copy is
/// authoritative if the target started empty, and the source has lost neither the migrating state nor any writes.
/// </remarks>
public sealed class InterruptedTransfers
{
    readonly Lock _lock = new();
    SlotSet _interrupted = SlotSet.Empty;
    string? _replicationId;
    long _offset;

    /// <summary>
    /// The slots whose migration this operator process has begun with an empty target, and not yet finished.
    /// </summary>
    public SlotSet Opened { get; private set; } = SlotSet.Empty;

    /// <summary>
    /// Stops tracking slots whose migration is over, or whose source may have taken writes while not in the migrating
    /// state. Their keys on the target may then no longer be overwritten.
    /// </summary>
    public void Forget(SlotSet slots)
    {
        lock (_lock)
        {
            Opened = Opened.Except(slots);
            _interrupted = _interrupted.Except(slots);
        }
    }

    internal bool Contains(int slot) => _interrupted.Contains(slot);

    /// <summary>
    /// Records slots whose migration is beginning and that have no keys on the target. Copies that an interrupted
    /// MIGRATE leaves there may later be overwritten.
    /// </summary>
    internal void MarkOpened(SlotSet slots)
    {
        lock (_lock)
        {
            Opened = Opened.Union(slots);
        }
    }

    internal void MarkInterrupted(SlotSet slots)
    {
        lock (_lock)
        {
            _interrupted = _interrupted.Union(slots.Intersect(Opened));
        }
    }

    /// <summary>
    /// Checks the migration's source for a failover. After one, the target's leftover copies may still be overwritten
    /// only if the promoted replica has replicated every confirmed key transfer. For keys that were in flight it can
    /// lack the last writes, as after any failover.
    /// </summary>
    internal void Observe(RedisInfo source)
    {
        var isSameStream = source.ReplicationId == _replicationId;
        var wasPromotedInSync = source.FormerReplicationId == _replicationId && source.FormerReplicationEnd > _offset;
        if (!isSameStream && !wasPromotedInSync)
        {
            Forget(SlotSet.Full);
        }

        _replicationId = source.ReplicationId;
        _offset = source.MasterOffset;
    }
}
