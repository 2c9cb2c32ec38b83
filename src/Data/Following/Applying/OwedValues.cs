using Slotwise.Data.Following.Translating;
using Slotwise.Data.Rdb;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Applying;

/// <summary>Gives owed keys the values that were read from the source. The slots' marks stay where they are.</summary>
sealed class OwedValues(SlotRouter router, SlotMarks marks, Target target, CancellationToken token) : IDisposable
{
    /// <summary>The draft of a follower that is killed expires.</summary>
    static readonly TimeSpan DraftLasts = TimeSpan.FromMinutes(30);

    readonly Payload _payload = new(target);
    readonly List<Change> _changes = [];
    readonly List<string> _drafts = [];
    long _heldBytes;

    /// <summary>How many of the changes have an offset that was confirmed.</summary>
    int _settled;

    public bool IsFull => _heldBytes > Survey.LongestHeld;

    /// <param name="offset">Of the source at the reading, which tells what commands the value has already.</param>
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

    /// <summary>Keeps the keys that were added since the last call, or leaves them owed.</summary>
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
