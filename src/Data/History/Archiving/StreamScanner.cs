using Slotwise.Data.Replays;

namespace Slotwise.Data.History.Archiving;

enum StreamEvent
{
    Flush,
    Restore,

    /// <summary>A command whose result depends on when it is replayed, such as TS.INCRBY without a timestamp.</summary>
    Untimed,
}

/// <summary>Scans a replication stream for events, and for writes that may change several keys atomically.</summary>
/// <param name="start">The offset at which the input begins.</param>
sealed class StreamScanner(RespInput input, long start, MultiKeyWrites multiKey, Action<StreamEvent> onEvent)
{
    /// <summary>Only this many bytes of a replicated command's argument are read to find its hash slot.</summary>
    const int MaxKeyLength = 4096;

    readonly byte[] _word = new byte[MaxKeyLength];
    readonly char[] _name = new char[32];
    bool _isInTransaction;

    public long Offset => start + input.Position;

    public void ReadCommand()
    {
        var arguments = ReadCount(RespType.Array) - 1;
        Ascii.ToUpper(ReadWord(_name.Length), _name, out var length);
        var name = _name.AsSpan(0, length);
        _isInTransaction = name is "MULTI" || (_isInTransaction && name is not "EXEC");

        // Treat every argument as a key unless the command has just one. That one matters only inside MULTI.
        var possibleKeys = !HasOneKey(name) ? arguments : _isInTransaction ? 1 : 0;
        var lacksTime = name is "TS.INCRBY" or "TS.DECRBY";
        var isTimeNext = false;
        for (var index = 0; index < possibleKeys; index++)
        {
            var word = ReadWord(MaxKeyLength);
            lacksTime &= !isTimeNext || word is [(byte)'*'];
            isTimeNext = lacksTime && index > 1 && AofCommands.Is(word, "TIMESTAMP");
            multiKey.Add(Offset, SlotHash.Of(word));
            if (name is "FUNCTION" && PartialRestoreMarker.IsLibraryCode(word))
            {
                onEvent(StreamEvent.Restore);
            }
        }

        for (var index = possibleKeys; index < arguments; index++)
        {
            ReadWord(maxLength: 0);
        }

        if (name is "FLUSHALL" or "FLUSHDB")
        {
            onEvent(StreamEvent.Flush);
        }
        else if (lacksTime)
        {
            onEvent(StreamEvent.Untimed);
        }
    }

    /// <summary>
    /// Whether it is a common single-key command. Any other counts as multi-key, which at worst makes some seconds
    /// unrestorable during a slot migration.
    /// </summary>
    static bool HasOneKey(ReadOnlySpan<char> name) => name
        is "SET" or "SETNX" or "SETBIT" or "APPEND" or "INCR" or "INCRBY" or "DECR" or "DECRBY" or "PEXPIREAT"
        or "HSET" or "HMSET" or "HSETNX" or "HSETEX" or "HDEL" or "HINCRBY" or "HPEXPIREAT"
        or "LPUSH" or "RPUSH" or "LPOP" or "RPOP" or "LREM" or "LTRIM" or "SADD" or "SREM" or "PFADD" or "GEOADD"
        or "ZADD" or "ZREM" or "ZINCRBY" or "ZPOPMIN" or "ZREMRANGEBYSCORE" or "XADD" or "XACK" or "XCLAIM" or "XTRIM"
        or "JSON.SET" or "RESTORE" or "RESTORE-ASKING";

    ReadOnlySpan<byte> ReadWord(int maxLength)
    {
        var length = ReadCount(RespType.BulkString);
        var word = _word.AsSpan(0, (int)Math.Min(length, maxLength));
        input.ReadBlob(length, word);
        return word;
    }

    long ReadCount(RespType type) => input.ReadLine() is { Count: >= 0 } line && line.Type == type
        ? line.Count
        : throw new TransferException(Failure.UnknownFormat, "a replication stream contains an invalid command");
}
