namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Remembers keys that have moved from one shard to another, until the target's replicas are known to have them. If
/// the target is lost before that, the operator reports the possible loss.
/// </summary>
public sealed class UnreplicatedKeys
{
    volatile PendingKeys? _pending;

    /// <summary>Null if the replicas have all moved keys.</summary>
    public PendingKeys? Pending => _pending;

    /// <param name="isExact">False if the keys may end after that point, as the target has not reported it.</param>
    public void Record(SlotSet slots, ReplicationPoint end, bool isExact) => _pending = new(slots, end, isExact);

    /// <summary>Records a running migration job, whose keys stay on the source until their slots have moved.</summary>
    public void RecordJob(SlotSet slots, ReplicationPoint end) =>
        _pending = new(slots, end, IsExact: true) { IsJob = true };

    /// <summary>
    /// Forgets the keys if all replicas have reached this point of their stream. It must have been read from the
    /// target after the keys were recorded.
    /// </summary>
    public void Confirm(ReplicationPoint point)
    {
        if (_pending is { } pending && pending.End.Id == point.Id && pending.End.Offset <= point.Offset)
        {
            Forget(pending);
        }
    }

    public void Forget(PendingKeys pending) => Interlocked.CompareExchange(ref _pending, null, pending);
}

/// <summary>Moved keys that the target's replicas may lack.</summary>
/// <param name="End">Where the keys end in the target's replication stream.</param>
/// <param name="IsExact">False if they may end later.</param>
public sealed record PendingKeys(SlotSet Slots, ReplicationPoint End, bool IsExact)
{
    public bool IsJob { get; init; }
}

/// <summary>A position in a master's replication stream.</summary>
public readonly record struct ReplicationPoint(string? Id, long Offset)
{
    public static ReplicationPoint Of(RedisInfo master) => new(master.ReplicationId, master.MasterOffset);

    public bool IsReachedBy(RedisInfo replica) => replica.ReplicationId == Id && replica.ReplicaOffset >= Offset;

    /// <summary>Whether a promoted replica had reached this point; null if its history does not show that.</summary>
    public bool? WasReachedBy(RedisInfo successor) =>
        successor.FormerReplicationId == Id ? successor.FormerReplicationEnd > Offset : null;
}
