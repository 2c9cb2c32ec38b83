using Slotwise.Data.Rdb;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Applying;

/// <summary>
/// Replaces the contents of target slots with the keys passed to <see cref="Add"/>. Existing keys are overwritten, and
/// leftover keys are deleted last, so an interrupted copy leaves the standby with older keys rather than none.
/// </summary>
sealed class SlotCopy : IDisposable
{
    /// <summary>
    /// How many 8-byte hashes of copied keys are held in memory to find the target's leftover keys. More keys need
    /// several scans of the target.
    /// </summary>
    const int MaxFingerprints = 4 << 20;

    static readonly Lock CleanupLock = new();

    readonly SlotRouter _router;
    readonly ConnectedCluster _cluster;
    readonly SlotSet _slots;
    readonly ClusterWriter _writer;
    readonly ValueBuffer _payload;
    readonly CancellationToken _token;
    readonly BinaryWriter _added = new(ScratchFile.Create());
    readonly List<(int Slot, long Fingerprint)> _expiring = [];

    SlotCopy(SlotRouter router, ConnectedCluster cluster, SlotSet slots, CancellationToken token)
    {
        var target = ImportTarget.ReadAsync(cluster.Masters, token).Await();
        _router = router;
        _cluster = cluster;
        _slots = slots;
        _token = token;
        _writer = new ClusterWriter(cluster, target, replaces: true, token);
        _payload = new ValueBuffer(target);
        KeepsBlessMarks = target.Version.HasBlessMarks;
    }

    public bool KeepsBlessMarks { get; }

    /// <summary>Replaces the contents of the target's slots with the source keys that <c>fill</c> adds.</summary>
    /// <param name="fill">Adds the keys, and returns their replication position (mark), or null for none.</param>
    /// <param name="stale">The slots whose marks and bookkeeping keys must be reset first.</param>
    public static void Run(
        SlotRouter router, SlotMarks marks, SlotSet slots, SlotSet stale, string replicationId,
        Func<SlotCopy, SlotMark?> fill, CancellationToken token)
    {
        using var cluster = router.Connect(token);
        router.Refresh();
        var lineup = router.MastersId;
        var ended = new TaskCompletionSource();
        _ = cluster.KeepAliveAsync(ended.Task, token);
        try
        {
            var hadKeys = CountKeys(cluster, slots, token) > 0;
            using var copy = new SlotCopy(router, cluster, slots, token);
            var unmarked = marks.Where(stale, mark => !hadKeys && mark.Text == "");
            var copying = SlotMark.Copying(replicationId);
            marks.Create(unmarked, copying, lineup);
            var resets =
                stale.Except(unmarked).Select(at => new SlotUpdate(at, copying, [], SlotReset.ClearBookkeeping));
            marks.Move(resets, lineup);
            var mark = fill(copy);
            copy._writer.Finish();
            copy.RecordTtls();
            if (hadKeys)
            {
                copy.DeleteLeftovers();
            }

            // Slot offsets must go to the masters that got the keys, so no replica has an offset without its keys.
            cluster.AssertUnchangedAsync(token).Await();
            if (mark is not null)
            {
                marks.Move(slots, mark, lineup);
            }
        }
        finally
        {
            ended.SetResult();
        }
    }

    /// <summary>Counts the target's keys in these slots, excluding the follower's bookkeeping keys.</summary>
    public static long CountKeys(ConnectedCluster cluster, SlotSet slots, CancellationToken token) =>
        cluster.Shards.Where(HasKeys).Sum(shard =>
        {
            var own = shard.Node.Slots.Intersect(slots);
            var all = shard.Master.CountKeys(own, token) - (own.Contains(FollowKeys.ReportSlot) ? 1 : 0);
            var existsCommands = own.Where(_ => all > 0)
                .Select(slot => new RedisCommand(["EXISTS", .. FollowKeys.StateKeysOf(slot)]));
            return all - shard.Master.Send([.. existsCommands], token)
                .Sum(reply => reply.TryGetInteger(out var has) ? has : 0);
        });

    /// <param name="recordsTtls">Whether to record the keys with TTLs, which is needed if streaming follows.</param>
    public void Add(ReadOnlySpan<byte> key, KeyTimes times, RdbValue value, bool recordsTtls)
    {
        var slot = SlotHash.Of(key);
        var fingerprint = ApplyScript.Fingerprint(key);
        if (!_slots.Contains(slot) || FollowKeys.IsOwn(key))
        {
            RdbValues.Skip(value.Input, value.Type);
            return;
        }

        _payload.Fill(value);
        _payload.WriteTo(_writer.WriterFor(slot), key, times);
        _added.Write(fingerprint);
        if (recordsTtls && times.Expiry is not null)
        {
            _expiring.Add((slot, fingerprint));
        }

        if (recordsTtls && value.HasFieldTtls)
        {
            _expiring.Add((slot, -fingerprint));
        }

        if (_expiring.Count >= 200_000)
        {
            RecordTtls();
        }
    }

    /// <param name="choose">Receives the target's keys of these slots in batches, and returns those to delete.</param>
    public void Delete(Func<byte[][], IEnumerable<byte[]>> choose)
    {
        foreach (var (master, node, _) in _cluster.Shards.Where(shard => shard.Node.Slots.Overlaps(_slots)))
        {
            var slots = node.Slots.Intersect(_slots);
            foreach (var keys in master.ScanKeys(2000, _token))
            {
                var chosen = choose([.. keys.Where(key => slots.Contains(SlotHash.Of(key)))]);
                foreach (var reply in master.Send([.. chosen.Select(key => new RedisCommand("UNLINK", key))], _token))
                {
                    master.Check("UNLINK", reply);
                }
            }
        }
    }

    public void Dispose()
    {
        _writer.Dispose();
        _payload.Dispose();
        _added.Dispose();
    }

    static bool HasKeys(Shard shard) =>
        shard.Master.Info.KeyCount > (shard.Node.Slots.Contains(FollowKeys.ReportSlot) ? 1 : 0);

    void RecordTtls()
    {
        var commands =
            from slot in _expiring.GroupBy(one => one.Slot, one => one.Fingerprint)
            from some in slot.Chunk(100)
            select (slot.Key, new RedisCommand(["SADD", FollowKeys.Expiring(slot.Key), .. some]));
        foreach (var some in commands.Chunk(2000))
        {
            _router.Run(some, _token);
        }

        _expiring.Clear();
    }

    void DeleteLeftovers()
    {
        using var added = new BinaryReader(_added.BaseStream);
        var count = added.BaseStream.Length / sizeof(long);
        lock (CleanupLock)
        {
            var parts = (count / MaxFingerprints) + 1;
            var held = new List<long>((int)(count / parts * 1.01));
            for (var part = 0; part < parts; part++)
            {
                held.Clear();
                added.BaseStream.Position = 0;
                held.AddRange(Enumerable.Range(0, (int)count).Select(_ => added.ReadInt64()).Where(IsInPart));
                held.Sort();
                Delete(keys => keys.Where(key =>
                    ApplyScript.Fingerprint(key) is var print && IsInPart(print) && held.BinarySearch(print) < 0));

                bool IsInPart(long fingerprint) => fingerprint % parts == part;
            }
        }
    }
}
