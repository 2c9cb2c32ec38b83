using Slotwise.Data.Following.Translating;

namespace Slotwise.Data.Following.Applying;

/// <summary>
/// Applies a batch in which elements move between lists in different slots. Each push waits for its pop. If the pop
/// returns no element, as after a crash between the two, the destination list is re-read from the source.
/// </summary>
sealed class ListMoves
{
    /// <summary>
    /// The memory limit for the elements that one batch of cross-slot list moves holds between pop and push.
    /// </summary>
    const int MaxBufferedBytes = 16 << 20;

    readonly SlotMarks _marks;
    readonly SlotMark _end;
    readonly List<Queue<Change>> _slots;

    /// <summary>The stream offsets of the list pops not yet applied. The matching pushes wait for them.</summary>
    readonly HashSet<long> _awaited;
    readonly Dictionary<long, RedisArgument> _elements = [];
    readonly int _maxElementBytes;

    public ListMoves(SlotMarks marks, IEnumerable<IEnumerable<Change>> slots, SlotMark end)
    {
        _marks = marks;
        _end = end;
        _slots = [.. slots.Select(changes => new Queue<Change>(changes))];
        _awaited = [.. _slots.SelectMany(changes => changes).OfType<Change.Popped>().Select(pop => pop.Offset)];
        _maxElementBytes = MaxBufferedBytes / Math.Max(1, _awaited.Count);
    }

    public void Apply()
    {
        while (_slots.Count > 0)
        {
            // A push needs the element from another slot's pop. If every slot has such a waiting push, apply the
            // changes before those pushes. This always makes progress, as the earliest pop waits for nothing.
            var fullyReady = _slots.FindAll(changes => changes.All(IsReady));
            var ready = fullyReady.Count > 0 ? fullyReady : _slots.FindAll(changes => IsReady(changes.Peek()));
            var updates = ready.ConvertAll(TakeReady);
            foreach (var (offset, element) in _marks.Move(updates))
            {
                _elements[offset] = element;
            }

            _awaited.ExceptWith(updates.SelectMany(update => update.Changes).Select(change => change.Offset));
            _slots.RemoveAll(changes => changes.Count == 0);
        }
    }

    bool IsReady(Change change) => change is not Change.Pushed || !_awaited.Contains(change.Offset);

    SlotUpdate TakeReady(Queue<Change> changes)
    {
        var taken = new List<Change>();
        while (changes.Count > 0 && IsReady(changes.Peek()))
        {
            taken.Add(Complete(changes.Dequeue()));
        }

        var next = changes.TryPeek(out var left) && left is Change.Pushed waiting
            ? _marks.At(_end.ReplicationId, waiting.Start, waiting.Database)
            : _end;
        return new SlotUpdate(taken[0].Slot, next, taken);
    }

    Change Complete(Change change) => change switch
    {
        Change.Popped pop => pop with { MaxElementBytes = _maxElementBytes },
        Change.Pushed push when _elements.Remove(push.Offset, out var element) =>
            new Change.Replayed(push.Offset, push.Keys, [push.Command, push.Key, element], Effects.None),
        Change.Pushed push => new Change.Reread(push.Offset, push.Key),
        _ => change,
    };
}
