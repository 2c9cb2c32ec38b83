using Slotwise.Data.Following.Translating;

namespace Slotwise.Data.Following.Applying;

/// <summary>Applies the changes from one source replication stream to the cluster, each exactly once.</summary>
/// <param name="slots">The slots whose marks hold a valid offset in that stream.</param>
sealed class Applier(FollowTarget target, SlotMarks marks, string history, SlotSet slots, CancellationToken token)
{
    public SlotSet Slots { get; private set; } = slots;

    /// <summary>The slots that have no keys waiting to be re-read from the source.</summary>
    public SlotSet CompleteSlots => Slots.Except(SlotSet.Of([.. marks.Owing]));

    /// <summary>The stream position that all slots have reached. Their own marks may be behind or ahead.</summary>
    public Mark Place { get; private set; } =
        slots.Select(slot => marks[slot]).MinBy(mark => (mark.Offset, mark.Database == Mark.UnknownDatabase))!;

    /// <summary>Rewrites the marks to the new replication ID after a source failover, keeping the offsets.</summary>
    public void AdoptHistory() => marks.Move(
        from slot in marks.Where(Slots, mark => mark.History != history)
        select new SlotUpdate(slot, marks.At(history, marks[slot].Offset, marks[slot].Database), []));

    public void KeepOnly(SlotSet kept) => Slots = Slots.Intersect(kept);

    /// <summary>Adds slots, and queues every key that either side has in them for re-reading.</summary>
    /// <param name="keys">The source's keys at the offset, by slot.</param>
    public void TakeUp(long offset, int database, IReadOnlyDictionary<int, byte[][]> keys)
    {
        marks.Move(
            from slot in keys
            let owed = slot.Value.Select(key => new Change.Owed(offset, key))
            select new SlotUpdate(slot.Key, marks.At(history, offset, database), owed, SlotReset.RereadAllKeys));
        Slots = Slots.Union(SlotSet.Of([.. keys.Keys]));
    }

    /// <summary>Applies the batch's changes. The caller applies its <see cref="Batch.Sweep"/> separately.</summary>
    public void Apply(Batch batch)
    {
        var next = marks.At(history, batch.End, batch.Database);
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

        Place = next;
    }

    public SlotSet SlotsHitBy(Sweep sweep) =>
        marks.Where(Slots.Intersect(sweep.Slots), mark => mark.Offset < sweep.Offset);

    /// <summary>Applies a flush. Any other sweep invalidates and drops its slots, which need a new copy.</summary>
    public void Apply(Sweep sweep)
    {
        var next = marks.At(history, sweep.Offset, Place.Database);
        var hit = SlotsHitBy(sweep);
        if (sweep is not Sweep.Flush)
        {
            marks.Move(hit, Mark.Copying(history));
            Slots = Slots.Except(hit);
        }
        else if (!hit.IsEmpty)
        {
            SlotCopy.Run(target.Router, marks, hit, stale: hit, history, _ => next, token);
        }

        Place = next;
    }

    /// <summary>Saves the offset of idle slots, which would otherwise fall out of the source's backlog.</summary>
    public void Checkpoint()
    {
        var lineup = target.Router.Lineup;
        var place = marks.At(history, Place.Offset, Place.Database);
        Verify();
        try
        {
            marks.Checkpoint(Slots, place, lineup);
        }
        catch (TransferException error) when (error.Reason == Failure.DoesNotFit)
        {
            // A master at maxmemory refuses the checkpoint's SET, but still runs the script that moves a mark.
            marks.Move(marks.Where(Slots, mark => mark.Offset < place.Offset), place);
        }
    }

    /// <summary>Throws if a failover in the target cluster has lost some of the applied changes.</summary>
    public void Verify() => marks.Verify(Slots, target.Lineup);
}
