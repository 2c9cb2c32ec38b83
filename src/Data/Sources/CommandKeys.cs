using System.Collections.Frozen;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>
/// Finds which arguments of a replicated command are keys. It asks the source Redis with COMMAND, which also covers the
/// commands of modules.
/// </summary>
/// <param name="queryOther">Queries another server with the same commands, if the source forbids COMMAND.</param>
sealed class CommandKeys(Server source, Func<RedisCommand, RespValue> queryOther, CancellationToken token)
{
    /// <summary>Commands taken as keyless without asking the source, which may be gone when they are read.</summary>
    static readonly FrozenSet<string> WithoutKeys =
    [
        "MULTI", "EXEC", "SELECT", "PING", "REPLCONF", "PUBLISH", "SPUBLISH", "SCRIPT", "EVAL", "EVALSHA", "FUNCTION",
        "CLUSTER", "FLUSHALL", "FLUSHDB", "SWAPDB", "TRIMSLOTS", "SFLUSH",
    ];

    /// <summary>The commands seen so far. It starts with the internal ones, which COMMAND hides from clients.</summary>
    readonly Dictionary<string, Description> _described = new()
    {
        ["BITCONVERT"] = new((1, 1, 1)),
        ["BITROAROP"] = new((2, -1, 1)),
    };

    public LogEntry Describe(StreamCommand command)
    {
        if (WithoutKeys.Contains(command.Name) || ModuleCommands.DefinesIndex(command.Name))
        {
            return new LogEntry(command, []);
        }

        var description = Find(command.Name);
        if (description.HasSubcommands)
        {
            description = Find($"{command.Name}|{command.Word(1)}");
        }

        return new LogEntry(command, FindKeys(command, description.Positions), description.IsOnHashOrSet);
    }

    static bool Lists(RespValue list, string word) => list.Items.ToArray().Any(item => item.AsText() == word);

    Description Find(string name) =>
        _described.TryGetValue(name, out var known) ? known : _described[name] = QueryInfo(name);

    byte[][]? FindKeys(StreamCommand command, (long First, long Last, long Step)? positions)
    {
        var keys = new List<byte[]?>();
        if (command.Name is "ZUNIONSTORE" or "ZINTERSTORE" or "ZDIFFSTORE")
        {
            keys.Add(command.Arguments[1]);
            positions = (3, 2 + command.Number(2) ?? 0, 1);
        }

        if (positions is not var (first, last, step))
        {
            return command.IsComplete ? QueryKeys(command) : null;
        }

        last += last < 0 ? command.Count : 0;
        for (var at = first; first > 0 && at <= Math.Min(last, command.Arguments.Count - 1); at += Math.Max(1, step))
        {
            keys.Add(command.Arguments[(int)at]);
        }

        return last >= command.Arguments.Count || keys.Contains(null) ? null : [.. keys.OfType<byte[]>()];
    }

    Description QueryInfo(string name)
    {
        var reply = source.Check("COMMAND INFO", Send(new("COMMAND", "INFO", name)));
        var fields = reply.Items is [var one] ? one.Items : [];
        var description = new Description(Positions: null)
        {
            IsOnHashOrSet = fields.Length > 6 && (Lists(fields[6], "@hash") || Lists(fields[6], "@set")),
            HasSubcommands = fields.Length > 9 && !fields[9].Items.IsEmpty,
        };
        return fields.Length > 5
            && !Lists(fields[2], "movablekeys")
            && fields[3].TryGetInteger(out var first)
            && fields[4].TryGetInteger(out var last)
            && fields[5].TryGetInteger(out var step)
                ? description with { Positions = (first, last, step) }
                : description;
    }

    byte[][] QueryKeys(StreamCommand command)
    {
        var query = new RedisCommand(["COMMAND", "GETKEYS", .. command.Arguments.OfType<byte[]>()]);
        var reply = Send(query);
        return reply.ErrorCode == "ERR"
            ? []
            : [.. source.Check(query.Name, reply).Items.ToArray().Select(key => key.Bytes.ToArray())];
    }

    RespValue Send(RedisCommand query)
    {
        var reply = source.Send([query], token)[0];
        return reply.IsForbidden() ? queryOther(query) : reply;
    }

    /// <summary>What COMMAND reports about a Redis command.</summary>
    /// <param name="Positions">Which arguments are keys, or null if that depends on the arguments.</param>
    sealed record Description((long First, long Last, long Step)? Positions)
    {
        public bool IsOnHashOrSet { get; init; }

        /// <summary>Whether it is a container, such as XGROUP. Each subcommand has its own key positions.</summary>
        public bool HasSubcommands { get; init; }
    }
}
