using System.Diagnostics;
using System.IO.Hashing;
using Slotwise.Data.Following.Translating;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Applying;

/// <summary>Encodes slot updates as calls of the Lua script apply.lua.</summary>
static class ApplyScript
{
    /// <summary>The apply.lua flag for a value that was re-read from the source, rather than replayed.</summary>
    const int Copy = 8;
    const string RereadScore = "9000000000000000";

    static readonly LuaScript Adding = new("apply.lua");
    static readonly LuaScript Freeing = new("apply.lua", allowsOom: true);

    public static IEnumerable<LuaScript> Variants => [Adding, Freeing];

    /// <summary>The reply of apply.lua if a slot is not at the expected stream position. Nothing changed.</summary>
    public static RespValue MarkMismatch => RespValue.Integer(-1);

    /// <summary>
    /// Returns a positive hash of a key's name. apply.lua stores it to record that the key has a TTL, and stores its
    /// negation to record that some of the key's hash fields or set members have one.
    /// </summary>
    public static long Fingerprint(ReadOnlySpan<byte> key) => Math.Max(1, (long)(XxHash3.HashToUInt64(key) >> 1));

    public static (int Slot, RedisCommand Command) ListRereads(int slot, int limit) =>
        (slot, new("ZRANGEBYSCORE", FollowKeys.PendingRereads(slot), RereadScore, RereadScore, "LIMIT", 0, limit));

    public static (int Slot, RedisCommand Command) Call(SlotMark expected, SlotUpdate update)
    {
        List<RedisArgument> arguments = [expected.Text, update.Next.Text];
        if (update.Reset != SlotReset.None)
        {
            arguments.AddRange("forget", 0, 0, 0);
        }

        if (update.Reset == SlotReset.RereadAllKeys)
        {
            arguments.AddRange("doubt", 0, 0, 1, update.Slot);
        }

        var addsValues = false;
        foreach (var change in update.Changes)
        {
            Write(change, arguments);
            addsValues |= change is Change.Replayed or Change.Copied;
        }

        return (addsValues ? Adding : Freeing).OnSlot(update.Slot, [.. arguments]);
    }

    static void Write(Change change, List<RedisArgument> arguments)
    {
        if (change is Change.Popped popped)
        {
            arguments.AddRange("hand on", 0, 0, 1, popped.MaxElementBytes);
        }

        var (flags, command) = Encode(change);
        arguments.AddRange(flags, change.Offset, change.Keys.Length, command.Length);
        foreach (var key in change.Keys)
        {
            arguments.AddRange(key, Fingerprint(key));
        }

        arguments.AddRange(command);
    }

    static (int Flags, RedisArgument[] Command) Encode(Change change) => change switch
    {
        Change.Replayed replayed => ((int)replayed.Effects, replayed.Command),
        Change.Deleted deleted => ((int)Effects.Replaces, ["UNLINK", deleted.Key]),
        Change.Popped popped => ((int)Effects.None, [popped.Command, popped.Key]),
        Change.Reread => (0, []),
        Change.Copied copied => (Copy | (int)(Effects.Replaces | copied.Effects), copied.Command),
        Change.Missing missing => (Copy | (int)Effects.Replaces, ["UNLINK", missing.Key]),
        _ => throw new UnreachableException(),
    };
}
