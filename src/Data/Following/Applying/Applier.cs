using Slotwise.Data.Following.Translating;

namespace Slotwise.Data.Following.Applying;

/// <summary>Applies the changes from one source replication stream to the cluster, each exactly once.</summary>
/// <param name="slots">The slots whose marks hold a valid offset in that stream.</param>
sealed class Applier(FollowTarget target, SlotMarks marks, string replicationId, SlotSet slots, CancellationToken token)
{
    public SlotSet Slots { get; private set; } = slots;

    /// <summary>The slots that have no keys waiting to be re-read from the source.</summary>
    public SlotSet CompleteSlots => Slots.Except(SlotSet.Of([.. marks.WithRereads]));

    /// <summary>
    /// The position in the source's stream up to which changes have been applied to all slots. The position stored for
    /// a single slot (its mark) may be behind or ahead.
    /// </summary>
    public SlotMark Position { get; private set; } =
        slots.Select(slot => marks[slot]).MinBy(mark => (mark.Offset, mark.Database == SlotMark.UnknownDatabase))!;

    /// <summary>After a source failover, stores the new replication ID with each slot's unchanged offset.</summary>
    public void AdoptReplicationId() => marks.Move(
        from slot in marks.Where(Slots, mark => mark.ReplicationId != replicationId)
        select new SlotUpdate(slot, marks.At(replicationId, marks[slot].Offset, marks[slot].Database), []));

    public void KeepOnly(SlotSet kept) => Slots = Slots.Intersect(kept);

    /// <summary>
    /// Starts applying the source's stream to more slots, and queues every key that the source or the target has in
    /// them for re-reading from the source.
    /// </summary>
    /// <param name="keys">The source's keys at the offset, by slot.</param>
    public void AddSlots(long offset, int database, IReadOnlyDictionary<int, byte[][]> keys)
    {
        marks.Move(
            from slot in keys
            let rereads = slot.Value.Select(key => new Change.Reread(offset, key))
            select new SlotUpdate(
                slot.Key, marks.At(replicationId, offset, database), rereads, SlotReset.RereadAllKeys));
        Slots = Slots.Union(SlotSet.Of([.. keys.Keys]));
    }

    /// <summary>
    /// Applies a batch of the source's changes to the target. The caller handles its <see cref="Batch.Sweep"/>, a
    /// command such as FLUSHALL, separately.
    /// </summary>
    public void Apply(Batch batch)
    {
        var next = marks.At(replicationId, batch.End, batch.Database);
        var bySlot =
            from change in batch.Changes
            let slot = change.Slot
            where Slots.Contains(slot) && marks[slot].Offset < change.Offset
            group change by slot;
        if (batch.Changes.Any(change => change is Change.Pushed))
        {
            new ListMoves(marks, bySlot, next).Apply();
        }
        else
        {
            marks.Move(bySlot.Select(changes => new SlotUpdate(changes.Key, next, changes)));
        }

        Position = next;
    }

    public SlotSet SlotsHitBy(Sweep sweep) =>
        marks.Where(Slots.Intersect(sweep.Slots), mark => mark.Offset < sweep.Offset);

    /// <summary>
    /// Applies a command that affects entire slots. A flush empties them. After any other such command, the slots'
    /// stored offsets are invalidated and they are no longer replicated until they are copied again.
    /// </summary>
    public void Apply(Sweep sweep)
    {
        var next = marks.At(replicationId, sweep.Offset, Position.Database);
        var hit = SlotsHitBy(sweep);
        if (sweep is not Sweep.Flush)
        {
            marks.Move(hit, SlotMark.Copying(replicationId));
            Slots = Slots.Except(hit);
        }
        else if (!hit.IsEmpty)
        {
            SlotCopy.Run(target.Router, marks, hit, stale: hit, replicationId, _ => next, token);
        }

        Position = next;
    }

    /// <summary>Saves the offset of idle slots, which would otherwise fall out of the source's backlog.</summary>
    public void Checkpoint()
    {
        var lineup = target.Router.MastersId;
        var position = marks.At(replicationId, Position.Offset, Position.Database);
        Verify();
        try
        {
            marks.Checkpoint(Slots, position, lineup);
        }
        catch (TransferException error) when (error.Reason == Failure.DoesNotFit)
        {
            // A master at maxmemory refuses the checkpoint's SET, but still runs the script that stores an offset.
            marks.Move(marks.Where(Slots, mark => mark.Offset < position.Offset), position);
        }
    }

    /// <summary>Throws if a failover in the target cluster has lost some of the applied changes.</summary>
    public void Verify() => marks.Verify(Slots, target.Lineup);
}
