using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>Some commands of the source's stream, turned into changes that a cluster can apply.</summary>
/// <param name="database">The database that the stream has selected.</param>
/// <param name="isLate">Whether a TTL that counts from now would end noticeably later than on the source.</param>
sealed class Batch(SourceMaster master, CommandKeys keyFinder, int database, bool isLate)
{
    const int MostBytes = 512 << 10;

    /// <summary>Lua passes at most 8,000 arguments.</summary>
    const int MostArguments = 4000;

    readonly bool _distrustsTtls = isLate && KeyReader.IsRedis6(master.Info);
    bool _isInTransaction;

    public List<Change> Changes { get; } = [];

    public int Database { get; private set; } = database;

    /// <summary>The offset up to which <see cref="Changes"/> are all that happened.</summary>
    public long End { get; private set; }

    /// <summary>The command after <see cref="End"/>, if it changes keys that it does not name.</summary>
    public StreamCommand? Last { get; private set; }

    /// <summary>Whether that command is one that no copy of the keys can stand in for.</summary>
    public bool IsLastUnknown { get; private set; }

    /// <summary>A slot that leaves its master appears in the stream as deletions.</summary>
    public bool Deletes { get; private set; }

    /// <summary>Whether a client has written. Deletions may be the work of expiry.</summary>
    public bool Writes { get; private set; }

    public bool ChangesFunctions { get; private set; }

    public AcrossSlots AcrossSlots { get; } = new();

    /// <summary>Takes what has arrived. A transaction stays whole up to 4 MiB.</summary>
    public void Read(CommandReader reader)
    {
        var start = End = reader.Offset;
        while (Last is null
            && (_isInTransaction ? End - start < 8 * MostBytes : reader.HasMore && End - start < MostBytes))
        {
            Add(reader.Read());
            End = Last is null ? reader.Offset : End;
        }
    }

    static string KindOf(StreamCommand command) => command.Name switch
    {
        "DEL" or "UNLINK" => "r",
        "SET" when command.Count == 3 => "r",
        "SET" when command.Count == 5 && command.Word(3) is "PXAT" or "PX" or "EX" => "rt",
        "SET" or "RESTORE" => "t",
        "HPERSIST" => "f",
        var name when name.Contains('.') => "t",
        var name when name.Contains("EX", StringComparison.Ordinal) => name[0] == 'H' ? "f" : "t",
        _ => "",
    };

    /// <summary>A master makes a stream's trimming exact, and then only a replica may be sent its LIMIT.</summary>
    static StreamCommand AsFromClient(StreamCommand command)
    {
        for (var at = 2; command.Name is "XADD" or "XTRIM" && command.Word(at) is [>= 'A', ..] option; at++)
        {
            if (option == "LIMIT" && command.IsWhole)
            {
                command.Arguments.RemoveRange(at, 2);
                return command with { Count = command.Count - 2 };
            }

            at += option is "MAXLEN" or "MINID" ? (command.Word(at + 1) == "=" ? 2 : 1) : 0;
        }

        return command.Name == "RESTORE-ASKING" ? command with { Name = "RESTORE" } : command;
    }

    static bool IsSameInParts(StreamCommand command) =>
        command.Name is "RPUSH" or "LPUSH" or "SADD" or "SREM" or "HSET" or "HMSET" or "HDEL" or "ZREM"
        || (command.Name == "ZADD" && double.TryParse(command.Arguments[2], out _));

    void Add(StreamCommand command)
    {
        switch (command.Name)
        {
            case "MULTI" or "EXEC":
                _isInTransaction = command.Name == "MULTI";
                AcrossSlots.BeginTransaction();
                break;
            case "SELECT":
                Database = command.Number(1) ?? 0;
                break;
            case "FUNCTION":
                ChangesFunctions = true;
                break;
            case "FLUSHALL" or "SWAPDB" or "TRIMSLOTS" or "SFLUSH":
            case "FLUSHDB" when Database == 0:
            case "CLUSTER" when command.Word(1) == "FLUSHSLOT":
                Last = command;
                break;
            case "EVAL" or "EVALSHA":
                (Last, IsLastUnknown) = (command, true);
                break;
            case "PING" or "REPLCONF" or "PUBLISH" or "SPUBLISH" or "SCRIPT" or "CLUSTER":

            // Indexes are not copied, and the preflight says so.
            case var name when ModuleCommands.DefinesIndex(name):
                break;

            // The follower stops for as long as another database has keys.
            case not ("MOVE" or "COPY") when Database != 0:
                break;
            default:
                var keys = keyFinder.Of(command);
                (Last, IsLastUnknown) = (keys is null or [] ? command : null, keys is []);
                AddWrite(AsFromClient(command), keys ?? []);
                break;
        }
    }

    void AddWrite(StreamCommand command, byte[][] keys)
    {
        var spansSlots = keys.Length > 1 && keys.Any(key => SlotHash.Of(key) != SlotHash.Of(keys[0]));
        if (spansSlots)
        {
            AcrossSlots.AddCommand(command.Name);
        }

        var mayBeExpiry = command.Name is "DEL" or "UNLINK" or "HDEL";
        if (_isInTransaction && !master.IsInCluster && keys is [var first, ..])
        {
            AcrossSlots.AddToTransaction(command.Name, SlotHash.Of(first), mayBeExpiry);
        }

        var kind = KindOf(command);
        Writes |= !mayBeExpiry;
        if (command.Name is "DEL" or "UNLINK")
        {
            Deletes = true;
            Keep(keys.Select(key => new Change(kind, command.Offset, [key], ["UNLINK", key])));
        }
        else if (command is { Name: "MSET" or "MSETNX", IsWhole: true })
        {
            Keep(command.Arguments.Skip(1).Chunk(2)
                .Select(pair => new Change("r", command.Offset, [pair[0]!], ["SET", pair[0]!, pair[1]!])));
        }
        else if (spansSlots || keys is [] || keys.Any(key => FollowKeys.IsOwn(key)) || !CanReplay(command, kind))
        {
            // Such commands as SUNIONSTORE only read their other keys, which may be large.
            var written = command.Name.EndsWith("STORE", StringComparison.Ordinal) ? keys.Take(1) : keys;
            Keep(written.Select(key => Change.Owe(key, command.Offset)));
        }
        else
        {
            Keep(command.Arguments.Skip(2).Chunk(MostArguments).DefaultIfEmpty([]).Select(part =>
                new Change(
                    kind, command.Offset, keys, [command.Name, command.Arguments[1]!, .. part.OfType<byte[]>()])));
        }
    }

    bool CanReplay(StreamCommand command, string kind) => command.IsWhole && command.Name switch
    {
        // Their results depend on other databases, on keys that they do not name, or on the server's locale.
        "MOVE" or "SORT" => false,
        "COPY" => Database == 0 && command.Count < 5,
        "RESTORE" when command.Arguments[3] is [> (byte)RdbType.Stream3, ..] => false,
        "EXPIREAT" or "PEXPIREAT" => true,
        _ when _distrustsTtls && kind.Contains('t') => false,
        _ => command.Count <= MostArguments || IsSameInParts(command),
    };

    void Keep(IEnumerable<Change> changes) => Changes.AddRange(changes.Where(one => !FollowKeys.IsOwn(one.Keys[0])));
}
