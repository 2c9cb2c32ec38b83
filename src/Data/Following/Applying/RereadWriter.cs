using Slotwise.Data.Following.Translating;
using Slotwise.Data.Rdb;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Applying;

/// <summary>
/// Writes values that were re-read from the source to the target. The slots' replication offsets stay unchanged.
/// </summary>
sealed class RereadWriter(SlotRouter router, SlotMarks marks, ImportTarget target, CancellationToken token)
    : IDisposable
{
    /// <summary>The TTL of a large value's temporary key, so that a killed follower does not leak it.</summary>
    static readonly TimeSpan TempKeyTtl = TimeSpan.FromMinutes(30);

    readonly ValueBuffer _payload = new(target);
    readonly List<Change> _changes = [];
    readonly List<string> _tempKeys = [];
    long _bufferedBytes;

    /// <summary>How many of the buffered changes are known to have been read at an exact source offset.</summary>
    int _confirmed;

    public bool IsFull => _bufferedBytes > FileSurvey.MaxBuffered;

    /// <param name="offset">The source's offset at the read. The value includes all commands up to it.</param>
    public void Add(DumpedKey key, long offset)
    {
        _bufferedBytes += key.Length;
        if (key.Value is not { } value)
        {
            _changes.Add(new Change.Missing(offset, key.Name));
            return;
        }

        var effects = (key.Expiry is null ? Effects.None : Effects.SetsTtl)
            | (value.HasFieldTtls ? Effects.SetsFieldTtls : Effects.None);
        _payload.Fill(value);
        if (!_payload.IsLarge && !target.Version.HasBlessMarks)
        {
            Keep(["RESTORE", key.Name, key.Expiry ?? 0, _payload.ToArgument(), "REPLACE", "ABSTTL"]);
            return;
        }

        if (_payload.IsLarge)
        {
            var tempKey = WriteTempKey(SlotHash.Of(key.Name));
            _tempKeys.Add(tempKey);
            Keep(["RENAME", tempKey, key.Name]);
        }
        else
        {
            Keep(["RESTORE", key.Name, 0, _payload.ToArgument(), "REPLACE"]);
        }

        // The expiry comes last, as it may have passed, and BLESS fails for a missing key.
        if (target.Version.HasBlessMarks)
        {
            Keep(BlessMarks.Change(key.Name, key.IsBlessed));
        }

        Keep(key.Expiry is { } at ? ["PEXPIREAT", key.Name, at] : ["PERSIST", key.Name]);

        void Keep(RedisArgument[] command) => _changes.Add(new Change.Copied(offset, key.Name, command, effects));
    }

    /// <summary>
    /// Accepts the values added since the last call if the source offset at which they were read is exact. Otherwise it
    /// discards them, and their keys stay queued for another read.
    /// </summary>
    public void Confirm(bool hasExactOffset)
    {
        if (!hasExactOffset)
        {
            _changes.RemoveRange(_confirmed, _changes.Count - _confirmed);
            router.Run(_tempKeys.Select(tempKey => (SlotHash.Of(tempKey), new RedisCommand("UNLINK", tempKey))), token);
        }

        _confirmed = _changes.Count;
        _tempKeys.Clear();
    }

    public void Flush()
    {
        marks.Move(_changes.GroupBy(one => one.Slot).Select(slot => new SlotUpdate(slot.Key, marks[slot.Key], slot)));
        _changes.Clear();
        _confirmed = 0;
        _bufferedBytes = 0;
    }

    public void Dispose() => _payload.Dispose();

    string WriteTempKey(int slot)
    {
        var tempKey = $"{FollowKeys.Mark(slot)}:{Guid.NewGuid():N}";
        using var cluster = router.Connect(token);
        using var writer = new ClusterWriter(cluster, target, replaces: true, token);
        var expiry = cluster.Masters[0].Info.ClockMilliseconds + (long)TempKeyTtl.TotalMilliseconds;
        _payload.WriteTo(writer.WriterFor(slot), Encoding.ASCII.GetBytes(tempKey), new KeyTimes(expiry));
        writer.Finish();
        return tempKey;
    }
}
