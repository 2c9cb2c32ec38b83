using Slotwise.Data.Following.Translating;
using Slotwise.Data.Rdb;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Applying;

/// <summary>Writes values that were re-read from the source to the target, without advancing any mark.</summary>
sealed class OwedValues(SlotRouter router, SlotMarks marks, Target target, CancellationToken token) : IDisposable
{
    /// <summary>The TTL of a large value's temporary key, so that a killed follower does not leak it.</summary>
    static readonly TimeSpan DraftLasts = TimeSpan.FromMinutes(30);

    readonly Payload _payload = new(target);
    readonly List<Change> _changes = [];
    readonly List<string> _drafts = [];
    long _heldBytes;

    /// <summary>The number of buffered changes whose offset has been confirmed.</summary>
    int _settled;

    public bool IsFull => _heldBytes > Survey.LongestHeld;

    /// <param name="offset">The source's offset at the read. The value includes all commands up to it.</param>
    public void Add(DumpedKey key, long offset)
    {
        _heldBytes += key.Length;
        if (key.Value is not { } value)
        {
            _changes.Add(new Change.Missing(offset, key.Name));
            return;
        }

        var effects = (key.Expiry is null ? Effects.None : Effects.SetsTtl)
            | (value.HasFieldTtls ? Effects.SetsFieldTtls : Effects.None);
        _payload.Fill(value);
        if (_payload.IsLarge)
        {
            var draft = WriteDraft(SlotHash.Of(key.Name));
            _drafts.Add(draft);
            Keep(["RENAME", draft, key.Name]);
            Keep(key.Expiry is { } at ? ["PEXPIREAT", key.Name, at] : ["PERSIST", key.Name]);
        }
        else
        {
            Keep(["RESTORE", key.Name, key.Expiry ?? 0, _payload.ToArgument(), "REPLACE", "ABSTTL"]);
        }

        void Keep(RedisArgument[] command) => _changes.Add(new Change.Copied(offset, key.Name, command, effects));
    }

    /// <summary>Accepts the keys added since the last call if their offset is exact, else leaves them queued.</summary>
    public void Settle(bool hasExactOffset)
    {
        if (!hasExactOffset)
        {
            _changes.RemoveRange(_settled, _changes.Count - _settled);
            router.Run(_drafts.Select(draft => (SlotHash.Of(draft), new RedisCommand("UNLINK", draft))), token);
        }

        _settled = _changes.Count;
        _drafts.Clear();
    }

    public void Flush()
    {
        marks.Move(_changes.GroupBy(one => one.Slot).Select(slot => new SlotUpdate(slot.Key, marks[slot.Key], slot)));
        _changes.Clear();
        _settled = 0;
        _heldBytes = 0;
    }

    public void Dispose() => _payload.Dispose();

    string WriteDraft(int slot)
    {
        var draft = $"{FollowKeys.Mark(slot)}:{Guid.NewGuid():N}";
        using var cluster = router.Connect(token);
        using var writer = new ClusterWriter(cluster, target, replaces: true, token);
        var expiry = cluster.Masters[0].Info.ClockMilliseconds + (long)DraftLasts.TotalMilliseconds;
        _payload.WriteTo(writer.For(slot), Encoding.ASCII.GetBytes(draft), new KeyTimes(expiry));
        writer.Finish();
        return draft;
    }
}
