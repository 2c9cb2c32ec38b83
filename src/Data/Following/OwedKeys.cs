using Slotwise.Data.Rdb;
using Slotwise.Data.Restores;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>
/// Reads keys from the source whose commands could not be replayed. Each comes with the source's offset at that moment,
/// so the target knows which commands the value has already.
/// </summary>
sealed class OwedKeys(
    SlotRouter router, SlotMarks marks, SourceMaster master, DumpedSeries series, CancellationToken token) : IDisposable
{
    /// <summary>A slot with more keys is listed by neither side, as that blocks a server.</summary>
    const int MostListed = 20_000;

    /// <summary>DUMP blocks the source, so large values are read seldom.</summary>
    const double BytesPerSecond = 32 << 20;

    const string Owed = "9000000000000000";

    readonly List<Change> _copies = [];
    KeyReader? _reader;
    Target? _target;
    DateTimeOffset _restsUntil;
    long _held;

    /// <summary>Owes every key of some of the slots, as when the source has moved them to this master.</summary>
    /// <returns>The slots that are followed from now on; null if one has too many keys for that.</returns>
    public SlotSet? TakeUp(SlotSet slots)
    {
        var (taken, keys) = (new List<int>(), 0L);
        var counts = master.Server.Send([.. slots.Take(512).Select(ClusterCommands.CountKeysInSlot)], token);
        foreach (var (slot, reply) in slots.Zip(counts).TakeWhile(_ => keys < MostListed))
        {
            taken.Add(slot);
            keys += reply.TryGetInteger(out var count) ? count : MostListed;
        }

        var here = router.Run(taken.Select(slot => (slot, (RedisCommand)ClusterCommands.CountKeysInSlot(slot))), token);
        var lists = taken.Select(slot => ClusterCommands.GetKeysInSlot(slot, MostListed));
        var replies = master.Server.Send(
            [new("MULTI"), Shard.Replication, ClusterCommands.Nodes, .. lists, new("EXEC")], token)[^1].Items.ToArray();
        if (replies is [] || replies.Any(list => list.IsError || list.Items.Length == MostListed)
            || here.Any(reply => reply.TryGetInteger(out var count) && count > 2 * MostListed))
        {
            return null;
        }

        var (offset, node) = (OffsetOf(Shard.Replication.Read(replies[0])), ClusterCommands.Nodes.Read(replies[1]));
        var settled = SourceMaster.SettledSlots(node.Myself!).Intersect(SlotSet.Of([.. taken]));
        marks.Move(
            from slot in taken.Zip(replies.Skip(2))
            where settled.Contains(slot.First)
            let owed = slot.Second.Items.ToArray().Where(key => !FollowKeys.IsOwn(key.Bytes))
                .Select(key => Change.Owe(key.Bytes.ToArray(), offset))
            select (slot.First, Mark.At(master.History, offset, 0),
                owed.Prepend(Change.Doubt(slot.First)).Prepend(Change.Forget)));
        return settled;
    }

    /// <summary>Copies some of the owed keys of these slots.</summary>
    /// <returns>Whether there were any.</returns>
    public bool CopySome(SlotSet slots)
    {
        var owing = marks.Owing.Where(slots.Contains).Take(1000).ToList();
        if (owing.Count == 0 || SteadyClock.Now < _restsUntil)
        {
            // A server with the directive timeout would close the idle connection.
            (SteadyClock.Now > _restsUntil.AddSeconds(1) ? this : null)?.Dispose();
            return false;
        }

        var most = Math.Min(500, 2000 / owing.Count);
        var lists = router.Run(
            owing.Select(at =>
                (at, new RedisCommand("ZRANGEBYSCORE", FollowKeys.Owed(at), Owed, Owed, "LIMIT", 0, most))),
            token);
        marks.Owing.ExceptWith(owing.Where((_, index) => lists[index].Items.IsEmpty));
        (_reader, _restsUntil) = (_reader ?? new KeyReader(master.Server, token), SteadyClock.Now);
        using var payload = new Payload(_target ??= Target.ReadAsync(router.Masters, token).Await());
        var keys = lists.SelectMany(list => list.Items.ToArray()).Select(key => key.Bytes.ToArray());
        _reader.Read(keys, wantsPlace: true, key => Add(key, payload));
        Flush();
        return true;
    }

    public void Dispose()
    {
        _reader?.Dispose();
        (_reader, _target) = (null, null);
    }

    long OffsetOf(RedisInfo place) =>
        place.IsMaster && place.ReplicationId == master.History
            ? place.MasterOffset
            : throw new TransferException(Failure.Interrupted, $"{master.Server} has failed over");

    void Add(DumpedKey key, Payload payload)
    {
        series.Add(key);
        var kind = Change.KindOfCopy(key.Expiry, key.Value);
        var copy = new Change(kind, OffsetOf(key.Place!), [key.Name], ["UNLINK", key.Name]);
        if (key.Value is { } value)
        {
            payload.Fill(value);
            copy = copy with
            {
                Command = payload.IsLarge
                    ? ["RENAME", WriteDraft(copy.Slot, payload), key.Name]
                    : ["RESTORE", key.Name, key.Expiry ?? 0, payload.ToArgument(), "REPLACE", "ABSTTL"],
            };
        }

        _copies.Add(copy);
        if (key.Value is not null && payload.IsLarge)
        {
            _copies.Add(
                copy with { Command = key.Expiry is { } at ? ["PEXPIREAT", key.Name, at] : ["PERSIST", key.Name] });
        }

        _restsUntil = _restsUntil.AddSeconds(key.Length / BytesPerSecond);
        if ((_held += key.Length) > Survey.LongestHeld)
        {
            Flush();
        }
    }

    /// <summary>The draft of a follower that is killed expires.</summary>
    string WriteDraft(int slot, Payload payload)
    {
        var draft = $"{FollowKeys.Mark(slot)}:{Guid.NewGuid():N}";
        using var cluster = ConnectedCluster.OpenAsync(router.Servers, new TransferProgress(), token).Await();
        using var writer = new ClusterWriter(cluster, _target!, replaces: true, token);
        var expiry = cluster.Masters[0].Info.ClockMilliseconds + (long)TimeSpan.FromMinutes(30).TotalMilliseconds;
        payload.WriteTo(writer.For(slot), Encoding.ASCII.GetBytes(draft), new KeyTimes(expiry));
        writer.Finish();
        return draft;
    }

    void Flush()
    {
        series.Check();
        marks.Move(_copies.GroupBy(copy => copy.Slot).Select(slot => (slot.Key, marks[slot.Key], slot.AsEnumerable())));
        _copies.Clear();
        _held = 0;
    }
}
