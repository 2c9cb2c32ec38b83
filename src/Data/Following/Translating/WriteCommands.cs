using System.Collections.Frozen;
using Slotwise.Data.Rdb;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Translating;

/// <summary>Classifies write commands, in the form in which they appear in a replication stream.</summary>
static class WriteCommands
{
    /// <summary>The most arguments per replayed command, since Lua can pass at most 8,000.</summary>
    public const int MaxArguments = 4000;

    static readonly FrozenSet<string> SettingFieldTtls =
    [
        "HEXPIRE", "HEXPIREAT", "HPEXPIRE", "HPEXPIREAT", "HPERSIST", "HGETEX", "HSETEX",
        "SADDEX", "SPERSIST", "SPEXPIREAT",
    ];

    /// <summary>Commands that write only their first key, and just read the others, which may be large.</summary>
    static readonly FrozenSet<string> WritingFirstKey =
    [
        "SDIFFSTORE", "SINTERSTORE", "SUNIONSTORE", "ZDIFFSTORE", "ZINTERSTORE", "ZUNIONSTORE", "ZRANGESTORE",
        "GEOSEARCHSTORE", "BITOP", "BITROAROP",
    ];

    static readonly FrozenSet<string> SettingNoTtl =
    [
        .. WritingFirstKey,
        "APPEND", "BITFIELD", "DECR", "DECRBY", "GETSET", "INCR", "INCRBY", "SETBIT", "SETNX", "SETRANGE",
        "BLESS", "COPY", "PERSIST", "RENAME", "RENAMENX",
        "HDEL", "HGETDEL", "HINCRBY", "HINCRBYFLOAT", "HMSET", "HSET", "HSETNX",
        "LINSERT", "LMOVE", "LPOP", "LPUSH", "LPUSHX", "LREM", "LSET", "LTRIM", "RPOP", "RPOPLPUSH", "RPUSH", "RPUSHX",
        "LMOVEM", "SADD", "SMOVE", "SREM", "ZMOVE", "ZMOVEMEMBER", "PHDEL", "PHMSET", "PHPATHDEL", "PHSET",
        "ZADD", "ZINCRBY", "ZPOPMAX", "ZPOPMIN", "ZREM", "ZREMRANGEBYLEX", "ZREMRANGEBYRANK", "ZREMRANGEBYSCORE",
        "GEORADIUS", "GEORADIUSBYMEMBER", "PFADD", "PFCOUNT", "PFDEBUG", "PFMERGE",
        "XACK", "XACKDEL", "XADD", "XCFGSET", "XCLAIM", "XDEL", "XDELEX", "XGROUP", "XNACK", "XSETID", "XTRIM",
        "ARDEL", "ARDELRANGE", "ARINSERT", "ARMSET", "ARRING", "ARSEEK", "ARSET", "VADD", "VREM", "VSETATTR",
    ];

    /// <summary>Returns a command's effects. Unlisted commands (of modules or newer servers) may set a TTL.</summary>
    /// <returns>Null for a command that cannot be replayed.</returns>
    public static Effects? EffectsOf(LogEntry entry) => entry.Command switch
    {
        { IsComplete: false } => null,
        { Count: > MaxArguments } command when !CanBeSplit(command) => null,

        // These commands depend on other databases, on keys that they do not name, or on the server's locale.
        { Name: "MOVE" or "SORT" } => null,
        { Name: "COPY", Count: >= 5 } => null,

        // Only a master may send these, which create the compressed bitmaps of Redis 8.12.
        { Name: "BITCONVERT" or "BITROAROP" } => null,
        { Name: "RESTORE" or "RESTORE-ASKING", Arguments: [_, _, _, { } value, ..] } when !IsPortable(value) => null,
        { Name: "SET", Count: 3 } => Effects.Replaces,
        { Name: "SET", Count: 5 } set when set.Word(3) is "PXAT" or "PX" or "EX" => Effects.Replaces | Effects.SetsTtl,
        var command when SettingNoTtl.Contains(command.Name) => Effects.None,
        var command when SettingFieldTtls.Contains(command.Name) => Effects.SetsFieldTtls,

        // An unknown command may depend on hash fields or set members that have already expired on the target.
        _ when entry.IsOnHashOrSet => null,
        _ => Effects.SetsTtl,
    };

    /// <summary>Returns the keys that the command may change, leaving out those that it only reads.</summary>
    public static byte[][] WrittenKeys(StreamCommand command, byte[][] keys) =>
        command.Name == "COPY" ? keys[1..] : WritingFirstKey.Contains(command.Name) ? keys[..1] : keys;

    /// <summary>Whether a command with keys writes to a database, given the one the stream has selected.</summary>
    public static bool WritesTo(int database, StreamCommand command, int selected) => command.Name switch
    {
        "MOVE" => selected == database || command.Number(2) == database,
        "COPY" => (FindCopyDatabase(command) ?? selected) == database,
        _ => selected == database,
    };

    /// <summary>Whether a server also replicates this command when a key, field or member expires.</summary>
    public static bool MayBeExpiry(StreamCommand command, bool hasMemberTtls) =>
        command.Name is "DEL" or "UNLINK" or "HDEL" || (hasMemberTtls && command.Name == "SREM");

    /// <summary>Whether the command carries an absolute expiry time even on Redis 6.</summary>
    public static bool HasAbsoluteTtl(StreamCommand command) => command.Name is "EXPIREAT" or "PEXPIREAT";

    /// <summary>Rewrites a replicated command for a normal client, removing what only a master may send.</summary>
    public static StreamCommand AsFromClient(StreamCommand command) => command.Name switch
    {
        "RESTORE-ASKING" => command with { Name = "RESTORE" },
        "XADD" or "XTRIM" when FindLimit(command) is { } at => command with
        {
            Arguments = [.. command.Arguments[..at], .. command.Arguments[(at + 2)..]],
            Count = command.Count - 2,
        },
        _ => command,
    };

    /// <summary>Parses the slots that a command names, as start and end pairs or as a single number.</summary>
    public static SlotSet SlotsNamedBy(StreamCommand command, int firstArgument)
    {
        var named = new SlotSetBuilder();
        for (var at = firstArgument; command.Number(at) is { } from; at += 2)
        {
            named.Add(from, command.Number(at + 1) ?? from);
        }

        return named.Build();
    }

    /// <summary>
    /// Finds LIMIT in XADD or XTRIM. A master replicates a trim as an exact one, and only a replica accepts LIMIT with
    /// an exact trim.
    /// </summary>
    static int? FindLimit(StreamCommand command)
    {
        for (var at = 2; command.Word(at) is [>= 'A', ..] option;)
        {
            if (option == "LIMIT")
            {
                return at;
            }

            at += option switch
            {
                "MAXLEN" or "MINID" => command.Word(at + 1) == "=" ? 3 : 2,
                "IDMP" => 3,
                "IDMPAUTO" => 2,
                _ => 1,
            };
        }

        return null;
    }

    /// <summary>
    /// Whether a RESTORE payload means the same to every server that accepts it. Type numbers above Stream3 differ
    /// between Redis and Valkey, and long listpacks between versions: see <see cref="BackLengths"/>.
    /// </summary>
    static bool IsPortable(byte[] payload)
    {
        if (payload is not [<= (byte)RdbType.Stream3 and var code, ..])
        {
            return false;
        }

        if (code < (byte)RdbType.Stream1 || payload.Length < BackLengths.MinAffectedLength / Lzf.MaxRatio)
        {
            return true;
        }

        var input = new RdbInput(new MemoryStream(payload, 1, payload.Length - 1));
        return TransferException.Catch(() => RdbValues.Skip(input, (RdbType)code)) is null
            && input.Sizes.Longest < BackLengths.MinAffectedLength;
    }

    static int? FindCopyDatabase(StreamCommand copy) =>
        Enumerable.Range(3, copy.Arguments.Count - 3).Select(copy.Number).LastOrDefault(number => number is not null);

    static bool CanBeSplit(StreamCommand command) =>
        command.Name is "RPUSH" or "LPUSH" or "SADD" or "SREM" or "HSET" or "HMSET" or "HDEL" or "ZREM"
        || (command.Name == "ZADD" && double.TryParse(command.Arguments[2], out _));
}
