using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Applying;

/// <summary>
/// Caches and updates the marks (replication positions) of one feed's slots. A slot's keys only change atomically with
/// its mark.
/// </summary>
/// <param name="verified">The target's set of masters, captured before the first mark is read.</param>
sealed class SlotMarks(SlotRouter target, string verified, KeyChoice choice, CancellationToken token)
{
    readonly Dictionary<int, SlotMark> _marks = [];
    readonly HashSet<int> _withRereads = [];

    /// <summary>The slots that have had keys queued for re-reading since the last checkpoint.</summary>
    readonly HashSet<int> _hadRereads = [];

    /// <summary>
    /// The slots that contain a checkpoint key, which advances the offsets of many idle slots at once.
    /// </summary>
    readonly HashSet<int> _withCheckpoints = [];

    /// <summary>The slots that may have keys waiting to be re-read from the source.</summary>
    public IReadOnlyCollection<int> WithRereads => _withRereads;

    public SlotMark this[int slot] => _marks[slot];

    public SlotMark At(string replicationId, long offset, int database) =>
        SlotMark.At(replicationId, offset, database, choice.Id);

    /// <summary>
    /// Returns the slots for which the source's stream can be resumed. It can only resume at a stored offset whose
    /// selected database is known, so slots that are behind the earliest such offset are left out.
    /// </summary>
    public SlotSet FromKnownDatabase(SlotSet slots)
    {
        var known = slots.Select(slot => _marks[slot]).Where(mark => mark.Database != SlotMark.UnknownDatabase);
        var earliest = known.Min(mark => (long?)mark.Offset);
        return Where(slots, mark => mark.Offset >= earliest);
    }

    public SlotSet Where(SlotSet slots, Func<SlotMark, bool> test) =>
        SlotSet.Of([.. slots.Where(at => test(_marks[at]))]);

    /// <summary>Reads the slots' replication positions from the target into the cache.</summary>
    /// <returns>Whether they equal the ones that were cached before.</returns>
    public bool Load(SlotSet slots)
    {
        var areSame = true;
        foreach (var some in slots.Chunk(4096))
        {
            var texts = target.Run(some.Select(slot => (slot, new RedisCommand("GET", FollowKeys.Mark(slot)))), token);
            foreach (var (slot, mark) in some.Zip(texts.Select(Parse)))
            {
                if (mark.Text != _marks.GetValueOrDefault(slot)?.Text)
                {
                    areSame = false;
                    _marks[slot] = mark;
                }
            }

            var valid = Array.FindAll(some, slot => _marks[slot].IsValid);
            var queries = valid.Select(slot => (slot, new RedisCommand("EXISTS", FollowKeys.PendingRereads(slot))));
            foreach (var (slot, hasRereads) in valid.Zip(target.Run(queries, token)))
            {
                Cache(slot, _marks[slot], hasRereads);
            }
        }

        return areSame;
    }

    /// <summary>Reads the checkpoint keys, and advances the cached offsets of the idle slots that they cover.</summary>
    public void LoadCheckpoint(SlotSet slots)
    {
        foreach (var some in Where(slots, mark => mark.IsValid).Chunk(4096))
        {
            var checkpoints =
                target.Run(some.Select(slot => (slot, new RedisCommand("GET", FollowKeys.Idle(slot)))), token);
            foreach (var (slot, checkpoint) in some.Zip(checkpoints).Where(found => !found.Second.IsNull))
            {
                _withCheckpoints.Add(slot);
                IdleCheckpoint.Apply(checkpoint.Bytes.ToArray(), _marks);
            }
        }
    }

    /// <summary>
    /// Records that the slots have all changes up to the given position, with one checkpoint key per master. Each key
    /// is stored on the master of its slots, so a failover rolls it back together with the slots' own offsets.
    /// </summary>
    /// <param name="lineup">Identifies the set of target masters on which the slots' offsets were verified.</param>
    public void Checkpoint(SlotSet slots, SlotMark position, string lineup)
    {
        // Slots with re-read keys get their own offset advanced, so that apply.lua drops its records of those reads.
        var settled = Where(SlotSet.Of([.. _hadRereads]).Intersect(slots), mark => mark.Offset < position.Offset);
        _hadRereads.ExceptWith(settled);
        Move(settled, position);

        // Store each master's checkpoint key in its middle slot, as slots at the ends of a range are migrated first.
        var checkpoints = slots.GroupBy(target.OwnerOf).Select(owned => owned.ToList()).ToDictionary(
            owned => owned[owned.Count / 2],
            owned => IdleCheckpoint.Write(
                position, owned.FindAll(slot => _marks[slot].WrittenOffset < position.Offset), _marks));
        var sets = checkpoints.Select(checkpoint =>
            (checkpoint.Key, new RedisCommand("SET", FollowKeys.Idle(checkpoint.Key), checkpoint.Value)));
        target.Run(sets, token, lineup);
        var former = _withCheckpoints.Except(checkpoints.Keys);
        target.Run(former.Select(slot => (slot, new RedisCommand("UNLINK", FollowKeys.Idle(slot)))), token);
        _withCheckpoints.Clear();
        _withCheckpoints.UnionWith(checkpoints.Keys);
    }

    /// <summary>
    /// Throws if a failover in the target has rolled back the slots' stored offsets. Otherwise only the next write to a
    /// slot would reveal that, and an idle slot gets none.
    /// </summary>
    public void Verify(SlotSet slots, string lineup)
    {
        AssertExpectedMark(lineup == verified || Load(slots));
        verified = lineup;
    }

    /// <summary>Applies each slot's changes atomically with its new replication offset.</summary>
    /// <param name="lineup">Identifies the set of masters that the target must still have; null for any.</param>
    /// <returns>The list elements that were popped, with the offsets of their changes.</returns>
    public List<(long Offset, RedisArgument Element)> Move(IEnumerable<SlotUpdate> updates, string? lineup = null)
    {
        var popped = new List<(long, RedisArgument)>();
        foreach (var some in updates.Chunk(2048))
        {
            var calls = some.Select(update => ApplyScript.Call(_marks[update.Slot], update));
            foreach (var (update, reply) in some.Zip(target.Run(calls, token, lineup)))
            {
                AssertExpectedMark(reply != ApplyScript.MarkMismatch);
                Cache(update.Slot, update.Next, reply.Items is [var hasRereads, _] ? hasRereads : reply);
                foreach (var pair in reply.Items is [_, var pairs] ? pairs.Items : [])
                {
                    var offset = long.Parse(pair.Items[0].Bytes, CultureInfo.InvariantCulture);
                    popped.Add((offset, pair.Items[1].AsMemory()));
                }
            }
        }

        return popped;
    }

    public void Move(SlotSet slots, SlotMark next, string? lineup = null) =>
        Move(slots.Select(slot => new SlotUpdate(slot, next, [])), lineup);

    /// <summary>Returns a batch of the keys in these slots that must be re-read from the source.</summary>
    public List<byte[]> ListRereads(SlotSet slots)
    {
        var pending = _withRereads.Where(slots.Contains).Take(1000).ToList();
        var queries = pending.Select(slot => ApplyScript.ListRereads(slot, Math.Min(500, 2000 / pending.Count)));
        var lists = target.Run(queries, token);
        _withRereads.ExceptWith(pending.Where((_, index) => lists[index].Items.IsEmpty));
        return [.. lists.SelectMany(list => list.Items.ToArray()).Select(key => key.Bytes.ToArray())];
    }

    /// <summary>
    /// Stores the first replication position of slots that have none. It uses plain SET, which is faster than apply.lua
    /// but fails at maxmemory.
    /// </summary>
    public void Create(SlotSet slots, SlotMark first, string lineup)
    {
        var sets = slots.Select(at => (at, new RedisCommand("SET", FollowKeys.Mark(at), first.Text, "NX", "GET")));
        foreach (var (slot, found) in slots.Zip(target.Run(sets, token, lineup)))
        {
            AssertExpectedMark(found.IsNull || found.AsText() == first.Text);
            _marks[slot] = first;
        }
    }

    static void AssertExpectedMark(bool hasExpectedMark)
    {
        if (!hasExpectedMark)
        {
            throw new TransferException(Failure.Interrupted, "the cluster has lost some writes in a failover");
        }
    }

    /// <summary>
    /// Parses a slot's stored replication position. If it was written for another key selection, its replication ID is
    /// cleared, so that no stream resumes from it.
    /// </summary>
    SlotMark Parse(RespValue text)
    {
        var mark = SlotMark.Parse(text.AsText() ?? "");
        return mark.IsValid && mark.Choice != choice.Id ? mark with { ReplicationId = "" } : mark;
    }

    void Cache(int slot, SlotMark mark, RespValue hasRereads)
    {
        _marks[slot] = mark;
        if (hasRereads == RespValue.Integer(1))
        {
            _withRereads.Add(slot);
            _hadRereads.Add(slot);
        }
        else
        {
            _withRereads.Remove(slot);
        }
    }
}
