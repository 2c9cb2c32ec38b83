namespace Slotwise.Redis;

/// <summary>Commands that inspect a server's modules and the types of its keys.</summary>
public static class ModuleCommands
{
    public const string TimeSeriesType = "TSDB-TYPE";

    /// <summary>Lists the loaded modules, including built-in ones.</summary>
    public static RedisCommand<IReadOnlyList<(string Name, string Path)>> List { get; } =
        new(reply => [.. reply.Items.ToArray().Select(ReadModule)], "MODULE", "LIST");

    public static RedisCommand<IReadOnlyList<string>> SearchIndexes { get; } = new(Replies.Texts, "FT._LIST");

    public static RedisCommand<IReadOnlyList<string>> CommandsOf(string module) =>
        new(Replies.Texts, "COMMAND", "LIST", "FILTERBY", "MODULE", module);

    /// <summary>Lists the commands in an ACL category; none if the category is unknown.</summary>
    public static RedisCommand<IReadOnlyList<string>> CommandsIn(string category) =>
        new(Replies.Texts, "COMMAND", "LIST", "FILTERBY", "ACLCAT", category);

    /// <summary>A scan begins and ends with the cursor 0.</summary>
    public static RedisCommand<(string Cursor, RespValue[] Keys)> Scan(string cursor, int count) =>
        new(ReadScan, "SCAN", cursor, "COUNT", count);

    public static RedisCommand<(string Cursor, RespValue[] Keys)> Scan(string cursor, int count, string type) =>
        new(ReadScan, "SCAN", cursor, "COUNT", count, "TYPE", type);

    /// <summary>Checks whether a time series has compaction rules. RDB files keep them, but DUMP does not.</summary>
    public static RedisCommand<bool> HasCompactionRules(RedisArgument key) =>
        new(reply => reply.TryGetEntry("rules", out var rules) && !rules.Items.IsEmpty, "TS.INFO", key);

    public static RedisCommand<IReadOnlyList<CommandInfo>> Describe(IEnumerable<string> commands) =>
        new(reply => [.. reply.Items.ToArray().Select(ReadCommand)], ["COMMAND", "INFO", .. commands]);

    /// <summary>
    /// Whether an upper-case command changes a search index and no key. Commands that drop an index do not count, as
    /// they may delete keys.
    /// </summary>
    public static bool DefinesIndex(string command) =>
        command.AsSpan().TrimStart('_') is ['F', 'T', '.', .. var verb]
        && verb.TrimStart('_') is "CREATE" or "CREATEIFNX" or "RESTOREIFNX" or "ALTER" or "ALTERIFNX" or "ALIASADD"
            or "ALIASADDIFNX" or "ALIASUPDATE" or "ALIASDEL" or "ALIASDELIFX" or "DICTADD" or "DICTDEL" or "SYNUPDATE"
            or "INTERNAL_UPDATE";

    static CommandInfo ReadCommand(RespValue command)
    {
        if (command.Items is not [var name, _, var flagList, var firstKey, _, _, var categories, ..])
        {
            throw new FormatException("a command lacks its flags");
        }

        var flags = Replies.Texts(flagList);
        var hasKeys = Replies.Integer(firstKey) > 0 || flags.Contains("movablekeys");
        var mayWrite = flags.Contains("write") || (hasKeys && !flags.Contains("readonly"));
        return new CommandInfo($"{name}".ToLowerInvariant(), mayWrite, Replies.Texts(categories));
    }

    static (string, string) ReadModule(RespValue module) =>
        module.TryGetEntry("name", out var name) && module.TryGetEntry("path", out var path)
            ? (name.AsText() ?? "", path.AsText() ?? "")
            : throw new FormatException("a module lacks its name or its path");

    static (string, RespValue[]) ReadScan(RespValue reply) =>
        reply.Items is [var cursor, var keys] && cursor.AsText() is { } next
            ? (next, keys.Items.ToArray())
            : throw new FormatException("a cursor and keys were expected");
}

/// <param name="Categories">Such as <c>@write</c>.</param>
public sealed record CommandInfo(string Name, bool MayWrite, IReadOnlyList<string> Categories);
